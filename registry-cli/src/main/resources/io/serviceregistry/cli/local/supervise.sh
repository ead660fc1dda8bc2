#!/bin/sh
# Supervises one node of a local cluster and restarts it if it exits unexpectedly; see docs/reference/cli.md. registryctl writes
# this script each time it starts the node, and runs it in a new session. If the file keep-stopped exists, the script
# exits when the node does, or instead of the next restart. It neither receives nor sends signals.
set -u
cd @FOLDER@ || exit 1

limit=@LIMIT@     # maximum number of restarts within the window
window=@WINDOW@   # length of the window, in seconds
pause=@FIRST@     # delay before the next restart, in seconds; doubles each time
longest=@LONGEST@ # maximum delay
first=$pause      # initial delay, restored after a run as long as the window

node() {
  exec @COMMAND@
}

restarts=0
recent=''
code=''
gave_up=false

# put FILE TEXT: writes the file atomically.
put() {
  printf '%b' "$2" >"$1.new" && mv "$1.new" "$1"
}

state() {
  put supervisor.state "restarts=$restarts\nlast-exit-code=$code\ngave-up=$gave_up\n"
}

say() {
  echo "$(date -u '+%Y-%m-%dT%H:%M:%SZ') exit code $code: $1"
}

# Prints the start time of a process as the JDK computes it, and in ticks since boot, so that registryctl can detect pid reuse.
started() {
  if [ -r "/proc/$1/stat" ]; then
    boot=$(sed -n 's/^btime //p' /proc/stat)
    stat=$(cat "/proc/$1/stat")
    set -- ${stat##*) } # skip the name, which may contain anything; the start time is field 22
    shift 19
    echo "started=$((boot * 1000 + $1 * 1000 / $(getconf CLK_TCK)))"
    echo "ticks=$1"
  else
    date '+started=%s000'
  fi
}

while [ ! -e keep-stopped ]; do
  state
  began=$(date '+%s')
  node >>node.log 2>node.err </dev/null &
  put node.pid "pid=$!\n$(started $!)\n"
  wait $!
  code=$?
  ended=$(date '+%s')

  case $code in
    0 | 2 | 10 | 12 | 75) # a requested stop, or a failure that a restart cannot fix
      say 'left stopped'
      break
      ;;
  esac
  if [ -e keep-stopped ]; then
    break
  fi

  count=0
  still=''
  for at in $recent; do
    if [ $((ended - at)) -lt "$window" ]; then
      still="$still $at"
      count=$((count + 1))
    fi
  done
  if [ "$count" -ge "$limit" ]; then
    gave_up=true
    say "left stopped, after $count new starts within $window s"
    break
  fi

  if [ $((ended - began)) -ge "$window" ]; then
    pause=$first
  fi
  say "starting again in $pause s"
  waited=0
  while [ "$waited" -lt "$pause" ] && [ ! -e keep-stopped ]; do
    sleep 1
    waited=$((waited + 1))
  done
  pause=$((pause * 2))
  if [ "$pause" -gt "$longest" ]; then
    pause=$longest
  fi
  recent="$still $ended"
  restarts=$((restarts + 1))
done
state
