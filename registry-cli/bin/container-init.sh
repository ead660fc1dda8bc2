# shellcheck shell=bash
# Runs the JVM below the launcher if that is process 1, as in a container. Sourced by the launcher, after job-wrapper.sh.
#
# Process 1 inherits every orphan, such as the children of a check that was killed. A JVM would leave them as zombies until no
# process can be started. Bash reaps them whenever it waits.

# run_as_init JAVA ARGUMENT...: runs the JVM, passes signals on to it, and exits with its exit code.
run_as_init() {
  set +euo pipefail
  local stdin stdout stderr running jvm signal
  [ -e /proc/self/fd/0 ] || exec </dev/null
  [ -e /proc/self/fd/1 ] || exec >/dev/null
  [ -e /proc/self/fd/2 ] || exec 2>/dev/null
  exec {stdin}<&0 {stdout}>&1 {stderr}>&2 2>/dev/null

  # Unlike a background command, a process substitution does not ignore SIGINT and SIGQUIT. The JVM holds its pipe open.
  exec {running}< <(
    exec {running}>&1 <&"$stdin" >&"$stdout" 2>&"$stderr"
    exec_with_inherited "$@"
  )
  jvm=$!
  # shellcheck disable=SC2154 # from job-wrapper.sh
  for signal in "${job_signals[@]}"; do
    # shellcheck disable=SC2064 # each trap sends its own signal
    trap "kill -s $signal $jvm" "$signal"
  done
  await_exit "$jvm" "$running"
}
