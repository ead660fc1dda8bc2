# shellcheck shell=bash
# Runs the job of 'registryctl lock' or 'registryctl register --keep-alive' on behalf of the JVM. Sourced by the launcher.
#
# A JVM cannot be a transparent parent: it reserves SIGQUIT and SIGUSR2, closes inherited file descriptors in its children, and
# cannot tell a signal to itself from one to its process group. So the launcher keeps running, with three children:
#
#   the JVM      ignores signals, and makes all decisions (ShellJobLauncher)
#   the witness  reports its own signals. Its pid is not published, so they were sent to the whole process group.
#   the parent   starts the job and waits for it
#
# The JVM's requests end with NUL, and pass through the witness to the parent: env:NAME=VALUE, arg:TEXT, start, sync.
# The events for the JVM are lines: signal NAME, group NAME, synced, started PID, exited CODE.

job_signals=(HUP INT QUIT TERM USR1 USR2 ALRM WINCH)

# Whether this system and this bash let the launcher stay as the parent of the JVM.
can_supervise() {
  [[ $OSTYPE == linux* && -d /proc/self/fd ]] && ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] >= 404))
}

# runs_job ARGUMENT...: whether this command line has a job that run_wrapped can start. Otherwise the JVM starts it.
runs_job() {
  can_supervise || return 1
  while (($# > 1)); do
    case $1 in
      lock) return 0 ;;
      register) [[ " $* " == *' --keep-alive'* ]] && has_second_operand "${@:2}" && return 0 || return 1 ;;
      --verbose | -*=* | -o?*) shift ;;
      -*) shift 2 ;;
      *) return 1 ;;
    esac
  done
  return 1
}

has_second_operand() {
  local operands=0
  while (($# > 0)); do
    case $1 in
      --) ((operands += $# - 1)); break ;;
      --keep-alive | --if-absent | --no-port-check | --probe-skip-verify | --verbose | -*=* | -[!-]?*) ;;
      -*) shift ;;
      *) ((operands += 1)) ;;
    esac
    shift
  done
  ((operands > 1))
}

# run_wrapped JAVA ARGUMENT...: runs the JVM, reports this process's signals to it, and exits with its exit code.
run_wrapped() {
  set +euo pipefail
  local stdin stdout stderr events requests to_parent witness jvm signal code interrupted=''
  [ -e /proc/self/fd/0 ] || exec </dev/null
  [ -e /proc/self/fd/1 ] || exec >/dev/null
  [ -e /proc/self/fd/2 ] || exec 2>/dev/null
  # Bash would print a message for each child that a signal ends.
  exec {stdin}<&0 {stdout}>&1 {stderr}>&2 2>/dev/null

  coproc run_jvm "$@"
  jvm=$!
  exec {requests}<&"${COPROC[0]}" {events}>&"${COPROC[1]}"
  # Unlike a background command, a process substitution does not ignore SIGINT and SIGQUIT.
  exec {to_parent}> >(run_parent)
  exec {witness}< <(run_witness)
  exec {to_parent}>&- {requests}<&-

  trap '' PIPE
  for signal in "${job_signals[@]}"; do
    # shellcheck disable=SC2064 # each trap reports its own signal
    trap "echo signal $signal >&$events" "$signal"
  done
  trap 'interrupted=1; echo signal INT >&"$events"' INT
  echo >&"$events"
  await_exit "$jvm" "$witness" # the witness exits with the JVM
  code=$?
  # A shell continues its script after Ctrl-C unless its child has died from the signal. Process 1 cannot kill itself.
  if [ -n "$interrupted" ] && ((code == 130 && $$ != 1)); then
    trap - INT
    kill -INT $$
  fi
  exit "$code"
}

# await_exit PID DESCRIPTOR: runs traps until a child has exited, and returns its exit code. The descriptor reaches EOF at that time.
# If two signals arrive together, the wait builtin can miss a trap, lose the exit code or crash, so it runs only at the end.
await_exit() {
  while kill -0 "$1"; do
    # The timeout runs the trap of a signal that arrived just before the read.
    read -r -t 0.2 -u "$2" _ || (($? > 128)) || sleep 0.02
  done
  trap '' "${job_signals[@]}"
  wait "$1"
}

run_jvm() {
  trap '' "${job_signals[@]}"
  read -r _ || exit 1 # bash closes the pipes of a coprocess that has exited, so wait until they are copied
  exec {events}<&0 {requests}>&1 <&"$stdin" >&"$stdout" 2>&"$stderr"
  # With -Xrs the JVM would create a socket for jcmd at every start.
  exec "$1" -Xrs -XX:+DisableAttachMechanism -Dregistryctl.wrapper="$$,$events,$requests" "${@:2}"
}

# The witness has a command line of its own, so that a signal to all processes named registryctl does not reach it.
# Bash runs pending traps before its next command, so 'synced' follows the reports of all earlier signals.
run_witness() {
  # shellcheck disable=SC2016
  exec -c "$BASH" --norc -c '
    for s; do trap "echo group $s" "$s"; done
    while IFS= read -r -d "" r; do
      if [ "$r" = sync ]; then echo synced; else printf "%s\0" "$r" >&3; fi
    done' witness "${job_signals[@]}" <&"$requests" 4>&1 >&"$events" 3>&"$to_parent"
}

run_parent() {
  local request='' variables=() job=()
  trap : "${job_signals[@]}"
  until [ "$request" = start ]; do
    LC_ALL=C IFS='' read -r -d '' request || exit 0
    case $request in
      env:*) variables+=("${request#env:}") ;;
      arg:*) job+=("${request#arg:}") ;;
    esac
  done
  # In the foreground, because the wait builtin can lose the exit code if a signal arrives at the same time.
  (
    [ -x "$(type -P -- "${job[0]}")" ] || exit 127
    unset _JAVA_SR_SIGNUM LC_ALL # the JVM passes on the user's LC_ALL
    inherited+=("${variables[@]}")
    echo "started $BASHPID" >&"$events"
    exec <&"$stdin" 2>&"$stderr" {stdin}<&- {stdout}>&- {stderr}>&- {events}>&- {requests}<&-
    exec_with_inherited "${job[@]}"
  )
  echo "exited $?" >&"$events"
}
