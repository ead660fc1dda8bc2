# shellcheck shell=bash
# The JVM defaults of the node and of registryctl, for a checkout, the packages and the images. Sourced by their launchers and by
# class-archive; docs/operations/jvm.md explains the settings. It runs at every start, so it starts no JVM and few other processes.

jvm_bin=${BASH_SOURCE[0]%/*}
flags=()

# Sets java, java_home and java_release, such as 25. The release is 0 if java is a wrapper script outside of a JDK.
find_java() {
  local line
  if [ -n "${JAVA_HOME:-}" ]; then
    java=$JAVA_HOME/bin/java
    [ -x "$java" ] || die "JAVA_HOME has no bin/java: $JAVA_HOME"
  else
    hash java 2>/dev/null || die "no java: install a JRE of release 25 or later, or set JAVA_HOME"
    java=$(command -v java)
    # On macOS this is a stub that exists even without a JDK, and hides the release of the JDK that it starts.
    if [[ $java == /usr/bin/java && -x /usr/libexec/java_home ]]; then
      java=$(/usr/libexec/java_home)/bin/java || die "no java: install a JRE of release 25 or later, or set JAVA_HOME"
    fi
  fi
  java_home=$(readlink -f "$java" 2>/dev/null) || java_home=$java
  java_home=${java_home%/bin/*}
  java_release=0
  [ -r "$java_home/release" ] || return 0
  while read -r line; do
    [[ ! $line =~ ^JAVA_VERSION=\"([0-9]+) ]] || java_release=${BASH_REMATCH[1]}
  done <"$java_home/release"
  ((java_release == 0 || java_release >= 25)) || die "$java is Java $java_release: install a JRE of release 25 or later, or set JAVA_HOME"
}

# list_jars DIRECTORY: sets jars and class_path. An archive requires the same order at every start, which 'lib/*' does not give.
list_jars() {
  local LC_ALL=C IFS=:
  jars=("$1"/*.jar)
  # shellcheck disable=SC2034 # for the launchers
  class_path="${jars[*]}" # without the quotes, bash 3.2 joins with spaces
}

# Sets user_options to the options that the JVM reads from the environment, including the files that they name.
read_user_options() {
  local rest file line pattern="[[:space:]](@|-XX:VMOptionsFile=)(\"([^\"]*)\"|'([^']*)'|([^[:space:]]+))(.*)"
  user_options=" ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-} "
  rest=$user_options
  while [[ $rest =~ $pattern ]]; do
    file=${BASH_REMATCH[3]}${BASH_REMATCH[4]}${BASH_REMATCH[5]} rest=${BASH_REMATCH[6]}
    [[ -f $file && -r $file ]] || continue
    while read -r line || [ -n "$line" ]; do user_options+="${line%%#*} "; done <"$file"
  done
}

# user_sets PATTERN: whether one of the user's options starts with this regular expression.
user_sets() {
  local pattern="[[:space:]\"']($1)"
  [[ $user_options =~ $pattern ]]
}

# default FLAG...: adds each -XX or -D flag unless the user sets it. The command line would override the user's variables.
default() {
  local flag name
  for flag in "$@"; do
    name=${flag#-XX:}
    name=${name#[+-]}
    user_sets "-(XX:[+-]?)?${name%%=*}[=[:space:]\"']" || flags+=("$flag")
  done
}

# internal_default Diagnostic|Experimental FLAG: a default for tested releases only. A later JVM may drop the flag, and not start with it.
internal_default() {
  if ((java_release == 25)); then
    flags+=("-XX:+Unlock$1VMOptions")
    default "$2"
  fi
}

# Sets processors to the number that the JVM will use: the user's, or those of the machine within a container's CPU limit.
count_processors() {
  local quota=max period=0
  if user_sets '-XX:ActiveProcessorCount=([1-9][0-9]*)'; then
    processors=${BASH_REMATCH[2]}
    return
  fi
  processors=$(nproc || getconf _NPROCESSORS_ONLN || echo 1)
  if [ -r /sys/fs/cgroup/cpu.max ]; then
    read -r quota period </sys/fs/cgroup/cpu.max || true
  elif [ -r /sys/fs/cgroup/cpu/cpu.cfs_quota_us ]; then
    { read -r quota </sys/fs/cgroup/cpu/cpu.cfs_quota_us && read -r period </sys/fs/cgroup/cpu/cpu.cfs_period_us; } || true
  fi
  if [[ $quota =~ ^[0-9]+$ ]] && ((period > 0 && quota < processors * period)); then
    processors=$(((quota + period - 1) / period))
  fi
} 2>/dev/null

# Whether the kernel provides transparent huge pages. Otherwise the JVM would print a warning, or reject the flag.
has_huge_pages() {
  local modes
  read -r modes </sys/kernel/mm/transparent_hugepage/enabled && [[ $modes != *'[never]'* ]]
} 2>/dev/null

# Groups of options that conflict with each other: if the user sets one, no default of the group applies.
readonly SETS_INITIAL_HEAP='-Xms|-XX:(InitialHeapSize|MinHeapSize|InitialRAM)'
readonly SETS_MAX_HEAP='-Xmx|-XX:(MaxHeapSize|MaxRAMPercentage|MaxRAMFraction)'
readonly SETS_SMALL_HEAP='(-Xmx|-XX:MaxHeapSize=)([0-9]{1,2}[mM]|[0-9]{1,5}[kK]|[0-9]{1,8}[^0-9a-zA-Z])'
readonly SETS_YOUNG_SIZE='-Xmn|-XX:(NewSize|MaxNewSize|NewRatio|G1NewSizePercent|G1MaxNewSizePercent)'
readonly SETS_FREE_RATIO='-Xm(in|ax)f|-XX:M(in|ax)HeapFreeRatio'
readonly SETS_COLLECTOR='-XX:[+-]Use(G1|Serial|Parallel|Z|Shenandoah|Epsilon)GC'
readonly SETS_COMPILER='-Xint|-XX:[+-]?(TieredStopAtLevel|TieredCompilation|CompilationMode)'
readonly SETS_ARCHIVE='-Xshare|-XX:[+-]?(SharedArchiveFile|ArchiveClassesAtExit|AutoCreateSharedArchive|AOT(Cache|Mode|Configuration))'
# These install a hook that sees each class as it is loaded. Archived classes are already loaded and linked.
readonly TRANSFORMS_CLASSES='-XX:(StartFlightRecording|FlightRecorderOptions)|-javaagent|-agent(lib|path)'

common_flags() {
  flags=()
  read_user_options
  # The counters for jps and jstat wake a thread 20 times a second. jcmd PID works without them.
  default -XX:-UsePerfData
  # Netty's allocator events would load the Flight Recorder at every start.
  default -Dio.netty.jfr.enabled=false
  # Java warns at every start unless Netty may use both.
  flags+=(--enable-native-access=ALL-UNNAMED)
  default -Dsun.misc.unsafe.memory.access=allow
}

# Caps the pools that the JVM and the libraries size by the number of processors. The class PoolSizes caps the node's own.
cap_threads() {
  local cap=8 valid='^([2-9]|[1-9][0-9][0-9]?)$'
  ! user_sets "-Dregistry[.]max-pool-threads=[\"']?([^[:space:]\"']*)" || cap=${BASH_REMATCH[2]}
  [[ $cap =~ $valid ]] || die "registry.max-pool-threads: $cap (expected: 2 to 999, without leading zeros)"
  # Ratis' outgoing connections use these event loops: one for each other member of a five-node cluster.
  default -Dorg.apache.ratis.thirdparty.io.netty.eventLoopThreads=4
  ((processors > cap)) || return 0
  # G1 derives the number of its marking and refinement threads from this one.
  user_sets '-XX:ConcGCThreads' || default "-XX:ParallelGCThreads=$cap"
  default "-XX:CICompilerCount=$((cap < 4 ? 2 : cap / 2))" "-Djava.util.concurrent.ForkJoinPool.common.parallelism=$cap"
  # Both Nettys create two memory arenas for each processor.
  default "-Dio.netty.availableProcessors=$cap" "-Dorg.apache.ratis.thirdparty.io.netty.availableProcessors=$cap"
}

# Sets flags for a node.
node_flags() {
  common_flags
  count_processors
  cap_threads

  # The heap grows with the state, up to half of the machine's or container's memory. 4 GiB hold over two million instances.
  local room_to_start=''
  if ! user_sets "$SETS_INITIAL_HEAP"; then
    # The JVM does not start if the initial heap exceeds the user's maximum.
    if user_sets "$SETS_SMALL_HEAP"; then flags+=(-Xms32m); else flags+=(-Xms96m) room_to_start=1; fi
  fi
  user_sets "$SETS_MAX_HEAP" || default -XX:MaxRAMPercentage=50 -XX:ErgoHeapSizeLimit=4g
  # G1, because a full collection of a large state by Serial or Parallel takes longer than the election timeout.
  if ! user_sets "$SETS_COLLECTOR" || user_sets '-XX:\+UseG1GC'; then
    default -XX:+UseG1GC -XX:MaxGCPauseMillis=50 -XX:GCTimeRatio=3
    # Under load G1 would fill 60 % of the heap with short-lived objects, and all of that memory would stay resident.
    user_sets "$SETS_YOUNG_SIZE" || flags+=("-XX:MaxNewSize=$((processors < 2 ? 32 : processors > 8 ? 128 : 16 * processors))m")
    # It would shrink the young generation to a few MiB while the processors are busy, and collect it 100 times in the first minute.
    [ -z "$room_to_start" ] || user_sets "$SETS_YOUNG_SIZE" || flags+=(-XX:NewSize=32m)
    # It would also double the heap whenever collections are frequent, as during the start. The free ratios below size it instead.
    internal_default Experimental -XX:G1ExpandByPercentOfAvailable=0
    # Return unused heap to the system after each marking cycle, and run one after five minutes without a collection.
    # Fixed ratios would grow the heap in every cycle under sustained writes, so the node's HeapSizer adjusts them.
    user_sets "$SETS_FREE_RATIO" || default -XX:MinHeapFreeRatio=35 -XX:MaxHeapFreeRatio=50 -Dregistry.heap-sizer=true
    default -XX:G1PeriodicGCInterval=300000
    # A heap of that size is always above G1's adaptive threshold, which starts at 45 %: marking would run without a pause under load.
    default -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=70
    # A registration that survives one young collection is long-lived, so do not copy it again.
    user_sets '-XX:InitialTenuringThreshold' || default -XX:MaxTenuringThreshold=1
  fi

  # Until C2 has compiled a method, it runs at a third of the speed of plain C1 code. The nodes of "registryctl cluster up" share one
  # machine and are short-lived, so they would not recover that cost.
  if [ -n "${REGISTRYCTL_NODE_JARS:-}" ]; then
    user_sets "$SETS_COMPILER" || flags+=(-XX:TieredStopAtLevel=1)
  elif has_huge_pages && ! user_sets '-XX:[+-]Use(LargePages|HugeTLBFS|ZGC|ShenandoahGC)'; then
    default -XX:+UseTransparentHugePages
  fi
  if ((processors <= 4)); then
    # Smaller compilation units let both compilers finish sooner.
    default -XX:C1MaxInlineSize=6 -XX:FreqInlineSize=50 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6
    # Twice the usual thresholds: C2 would spend a fifth of the start on code that runs only then.
    default -XX:Tier4InvocationThreshold=10000 -XX:Tier4MinInvocationThreshold=1200 -XX:Tier4CompileThreshold=30000 \
      -XX:Tier4BackEdgeThreshold=80000
  fi

  # A node that is out of memory exits, and its supervisor restarts it. A crash report goes to the log: no directory may be writable.
  default -XX:+ExitOnOutOfMemoryError
  user_sets '-XX:\+?ErrorFile' || default -XX:+ErrorFileToStderr
  # The JVM reports a lack of memory before it exits. Standard output, which carries the log, is the stream more likely to be full.
  user_sets '-XX:[+-]DisplayVMOutput' || flags+=(-XX:+DisplayVMOutputToStderr)
  # The JVM writes its own log with all threads stopped, so a stalled reader or disk would stop the node.
  user_sets '-Xlog:async' || flags+=(-Xlog:async)
  # Otherwise the Netty shaded into Ratis caches direct memory for each of its threads.
  default -Dorg.apache.ratis.thirdparty.io.netty.allocator.useCacheForAllThreads=false
  # Both Nettys take direct memory in chunks of 1 MiB instead of 4: the first chunk of each arena is always resident.
  default -Dio.netty.allocator.maxOrder=7 -Dorg.apache.ratis.thirdparty.io.netty.allocator.maxOrder=7
  # A member that restarts in a container may have a new address.
  default -Dsun.net.inetaddr.ttl=5 -Dsun.net.inetaddr.negative.ttl=1 -Dnetworkaddress.cache.ttl=5
  node_environment
}

# Exports the environment variables of a node.
node_environment() {
  # glibc would create eight arenas for each processor, and each of them keeps the memory that was freed in it.
  export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
}

# The commands of registryctl that keep working until they are stopped.
readonly KEEPS_WORKING='agent|kubernetes|template|top|watch'

# registryctl_flags [ARGUMENT...]: sets flags for registryctl. Short runs and a small heap need neither C2 nor a concurrent collector.
registryctl_flags() {
  local initial_heap=16m
  common_flags
  # A single call then ends before its first collection. A command that stays would keep that memory.
  [[ " $* " =~ \ ($KEEPS_WORKING|lock|--keep-alive)\  ]] || user_sets "$SETS_MAX_HEAP" || initial_heap=48m
  user_sets "$SETS_INITIAL_HEAP|$SETS_YOUNG_SIZE" || flags+=("-Xms$initial_heap")
  user_sets "$SETS_COLLECTOR" || flags+=(-XX:+UseSerialGC)
  # Both pools would grow with the number of processors.
  default -XX:CICompilerCount=2 -Djava.util.concurrent.ForkJoinPool.common.parallelism=8
  user_sets "$SETS_COMPILER" || flags+=(-XX:TieredStopAtLevel=1)
  # With the usual thresholds, a call spends nearly a third of its CPU time on compiling code that will not run again.
  # A command that keeps working would stay interpreted for hours. An operand with such a name only forfeits the saving.
  [[ ! " $* " =~ \ ($KEEPS_WORKING)\  ]] || return 0
  default -XX:CompileThresholdScaling=10
  # For the same reason, do not compile what was hot in the archive's training run, or generate a class for each reflective call.
  internal_default Diagnostic -XX:-AOTReplayTraining
  default -Djdk.reflect.useNativeAccessorOnly=true
}

# describe_files FILE...: prints the name, size and modification time of each file that exists, by GNU or BSD stat.
describe_files() {
  case $OSTYPE in
    darwin* | *bsd*) stat -L -f '%N %z %m' "$@" ;;
    *) stat -L -c '%n %s %Y' "$@" ;;
  esac 2>/dev/null || true
}

# describe_inputs LIB [FILE...]: describes the JDK and the jars that an archive depends on, and then the files of the archive.
describe_inputs() (
  cd -P "$1" >/dev/null || return 0
  list_jars "$PWD"
  describe_files "$java_home/bin/java" "$java_home/lib/modules" "${jars[@]}" "${@:2}"
)

# archive_paths PROGRAM LIB: sets installed_archive, beside the jars, and cached_archive, for users who cannot write there.
archive_paths() {
  local cache=${CACHE_DIRECTORY:-${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/service-registry}
  [[ $cache == /* ]] || cache=$PWD/$cache
  installed_archive=${2%/*}/$1-$java_release.jsa
  cached_archive=${cache%%:*}/${2//\//_}-$java_release.jsa
}

# find_archive PROGRAM LIB: sets archive, and fails unless there is one that is unchanged and was made of this JDK and these jars.
# A JVM would ignore most stale archives by itself, but then nothing would replace them.
find_archive() {
  local recorded
  archive_paths "$1" "$2"
  for archive in "$installed_archive" "$cached_archive"; do
    [[ -r $archive && -r $archive.inputs && ($1 == node || -r $archive.jar) ]] || continue
    # An archive is code: do not run another user's.
    [[ $archive == "$installed_archive" || (-O $archive && ($1 == node || -O $archive.jar)) ]] || continue
    IFS= read -r -d '' recorded <"$archive.inputs" || true
    [ "$recorded" != "$(describe_inputs "$2" "$archive" "$archive.jar")" ] || return 0
  done
  return 1
}

# use_archive PROGRAM LIB: sets flags and class_path for the class archive. If there is none, creates it in the background.
use_archive() {
  if [ "${REGISTRY_CLASS_ARCHIVE:-}" = off ] || user_sets "$SETS_ARCHIVE|$TRANSFORMS_CLASSES"; then
    return 0
  elif [ "$1" = registryctl ] && user_sets "$SETS_YOUNG_SIZE|-Xms[0-3][mM]"; then
    return 0 # with the serial collector, the JVM fails unless the archive's objects fit into the initial old generation
  elif ! find_archive "$1" "$2"; then
    ("$jvm_bin/class-archive" --background "$1" "$java" </dev/null >/dev/null 2>&1 &)
    return 0
  fi
  flags+=(-XX:AOTCache="$archive")
  # shellcheck disable=SC2034 # for the launchers
  [ "$1" = node ] || class_path=$archive.jar
  # Java 25 would run cached machine code even on a CPU that lacks the instructions of the machine that built the image.
  internal_default Diagnostic -XX:-AOTAdapterCaching
  # Mapped at its own address, the archive needs no relocation: its pages stay clean, and the processes of a machine share them.
  internal_default Diagnostic -XX:ArchiveRelocationMode=0
  # Some of the user's options, such as ZGC, rule the archive out. The JVM would report that on standard output.
  user_sets '-Xlog:.*aot' || flags+=('-Xlog:aot*=off')
  user_sets '-Xlog:.*cds' || flags+=('-Xlog:cds*=off')
}
