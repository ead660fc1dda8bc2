# For the scripts that run programs of this checkout: builds what is missing or older than its sources. Sourced by them.

# Whether the jars of a module are there and newer than the sources of the modules that they are made of. The folder of the jars is
# made anew by every build, so its own time is that of the build.
is_built() {
  local lib=$checkout/$1/target/dist/lib module sources=("$checkout/pom.xml")
  [ -d "$lib" ] || return 1
  for module in "$1" registry-proto registry-checks registry-client registry-testkit; do
    case $1:$module in
      # These have nothing of those.
      registry-node:registry-client | registry-bench:registry-checks | */examples:registry-checks) ;;
      # Only registry-bench contains the test kit.
      registry-node:registry-testkit | registry-cli:registry-testkit | */examples:registry-testkit) ;;
      *) sources+=("$checkout/$module/pom.xml" "$checkout/$module/src/main") ;;
    esac
  done
  [ -z "$(find "${sources[@]}" -newer "$lib" -print -quit)" ]
}

# Those of the modules that are not. Others stay as they are: nodes may be running from them.
not_built() {
  local module
  for module in "$@"; do
    is_built "$module" || printf '%s\n' "$module"
  done
}

# Says how far Maven is, whose output it reads.
tell_progress() {
  local line downloads=0
  while IFS= read -r line; do
    case $line in
      '[INFO] Building Service registry: '*)
        line=${line#*registry: }
        printf '  %s: %s\n' "$(sed 's/.*\[\(.*\)\/\(.*\)\]/\1 of \2/' <<<"$line")" "${line%% [0-9]*}"
        ;;
      '[INFO] Downloaded '* | 'Downloaded '*)
        downloads=$((downloads + 1))
        [ $((downloads % 100)) != 0 ] || printf '  %s files downloaded\n' "$downloads"
        ;;
    esac
  done
}

# build_distribution PROGRAM MODULE...   as messages of this program
build_distribution() {
  local program=$1 stale log=$checkout/registry-proto/target/build.log began=$SECONDS
  shift
  [ -n "$(not_built "$@")" ] || return 0
  command -v mvn >/dev/null || {
    printf '%s: not built yet, and no mvn: install Maven 3.8 or later\n' "$program" >&2
    return 1
  }
  mkdir -p "${log%/*}"
  # One of several started at once builds; the others wait and find it done.
  exec 9>"${log%.log}.lock"
  ! command -v flock >/dev/null || flock 9
  stale=$(not_built "$@")
  if [ -n "$stale" ]; then
    local command=(mvn -B -Dstyle.color=never -Dquick -pl "$(paste -sd , - <<<"$stale")" -am package)
    {
      printf '%s: building first: %s\n' "$program" "${command[*]}"
      printf '  takes a minute on two cores; the very first build also downloads what it needs\n'
    } >&2
    # Standard output is for answers only; nothing here asks for input.
    if ! (cd "$checkout" && "${command[@]}" </dev/null 9>&-) 2>&1 | tee "$log" | tell_progress >&2; then
      grep -m 20 '^\[ERROR\]' "$log" >&2 || tail -n 20 "$log" >&2
      printf '%s: the build failed; all that it said is in %s\n' "$program" "$log" >&2
      return 1
    fi
    printf '  built in %s s\n' $((SECONDS - began)) >&2
  fi
  exec 9>&-
}
