# Functions that rebuild missing or stale modules. Sourced by the scripts that run programs from this checkout.

# Returns true if a module's jars exist and are newer than the sources of all modules that they contain. Every build
# recreates the jar directory, so its modification time is the build time.
is_built() {
  local lib=$checkout/$1/target/dist/lib module sources=("$checkout/pom.xml")
  [ -d "$lib" ] || return 1
  for module in "$1" registry-proto registry-node/{checks,common} registry-client tests/testkit; do
    case $1:$module in
      # The module on the left does not contain the one on the right.
      registry-node:registry-client | */examples:registry-node/*) ;;
      registry-node:tests/testkit | registry-cli:tests/testkit | */examples:tests/testkit) ;;
      *) sources+=("$checkout/$module/pom.xml" "$checkout/$module/src/main") ;;
    esac
  done
  [ "$1" != tests/robustness ] || sources+=("$checkout/registry-bench/pom.xml" "$checkout/registry-bench/src/main")
  [ -z "$(find "${sources[@]}" -newer "$lib" -print -quit)" ]
}

# Prints the modules that need a build. The others must not be rebuilt, because nodes may be running from their jars.
not_built() {
  local module
  for module in "$@"; do
    is_built "$module" || printf '%s\n' "$module"
  done
}

# Reads Maven's output from standard input and prints progress messages.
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

# build_distribution PROGRAM MODULE...: builds the stale modules. PROGRAM is the prefix of messages.
build_distribution() {
  local program=$1 stale log=$checkout/registry-proto/target/build.log began=$SECONDS
  shift
  [ -n "$(not_built "$@")" ] || return 0
  command -v mvn >/dev/null || {
    printf '%s: not built yet, and no mvn: install Maven 3.10 or later\n' "$program" >&2
    return 1
  }
  mkdir -p "${log%/*}"
  # If several scripts start at once, one builds while the others wait for the lock.
  exec 9>"${log%.log}.lock"
  ! command -v flock >/dev/null || flock 9
  stale=$(not_built "$@")
  if [ -n "$stale" ]; then
    local command=(mvn -B -Dstyle.color=never -Dquick -pl "$(paste -sd , - <<<"$stale")" -am package)
    {
      printf '%s: building first: %s\n' "$program" "${command[*]}"
      printf '  takes a minute on two cores; the first build also downloads dependencies\n'
    } >&2
    # Standard output is reserved for the program's own output, and the build needs no input.
    if ! (cd "$checkout" && "${command[@]}" </dev/null 9>&-) 2>&1 | tee "$log" | tell_progress >&2; then
      grep -m 20 '^\[ERROR\]' "$log" >&2 || tail -n 20 "$log" >&2
      printf '%s: the build failed; its full output is in %s\n' "$program" "$log" >&2
      return 1
    fi
    printf '  built in %s s\n' $((SECONDS - began)) >&2
  fi
  exec 9>&-
}
