# shellcheck shell=bash
# Defines the JVM flags for a checkout, the packages and the image. Source this file. It requires JAVA_MAJOR, and runs
# no external programs.

# shellcheck disable=SC2034 # used by the scripts that source this
readonly PEER_CLASS=io.cairn.server.PeerMain CLI_CLASS=io.cairn.cli.Cairn

# shellcheck source=memory.sh
source "${BASH_SOURCE[0]%/*}/memory.sh"

# The garbage collector's flags.
# G1 frees old Raft log entries without a full collection. The heap grows under load, so that large entries are
# collected in the young generation.
# With 4 MiB regions, an entry of up to 2 MiB is not a humongous object, which only a marking cycle would free.
# Marking must keep unloading classes, or each reload of a state machine would stay in the heap until a full collection.
# With the default MinHeapFreeRatio of 40, a small heap stays so full that marking cycles run continuously.
# A peer modifies few old objects, so it needs no refinement thread, which would wake 15 times per second even when the
# peer is idle.
readonly DEFAULT_GC='-XX:+UseG1GC -XX:G1HeapRegionSize=4m -XX:MaxTenuringThreshold=2 -XX:GCTimeRatio=49 -XX:MinHeapFreeRatio=65 -XX:G1ConcRefinementThreads=0'
# In a small heap a full collection is short, and G1 would round each large value up to whole regions.
readonly SMALL_GC='-XX:+UseSerialGC -XX:MaxNewSize=16m'
# A peer keeps the default thresholds of both compilers. Higher ones shorten a restart but slow down the first minute.
# Disabling C2 lowers the lasting throughput. Thresholds by package cost CPU time, because the JVM matches the patterns
# against every queued method before each compilation.
# Shallow inlining cuts the CPU time of the optimizing compiler (C2), which competes with requests after each startup.
readonly INLINING=(-XX:FreqInlineSize=80 -XX:InlineSmallCode=800)
# The JVM compiles each method of an AOT cache as soon as it notices that the method is in use. Noticing after 512 calls
# instead of 128 skips much of the code that runs only at startup. This shortens a restart, at the cost of some
# throughput in the first 30 s.
readonly LATE_NOTIFICATION=-XX:Tier0InvokeNotifyFreqLog=9
# For the command line: raises the optimizing compiler's thresholds tenfold, so that it skips code that runs only once.
readonly LATE_OPTIMIZER=(-XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000
  -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000)
# The JDK uses the processor's AES and SHA instructions only in optimized code. With the quick compiler alone,
# AES-GCM is about 50 times slower, and SHA-256 four times.
readonly EARLY_CRYPTOGRAPHY=(-XX:CompileCommand=quiet '-XX:CompileCommand=CompileThresholdScaling,'{com.sun.crypto,sun.security}'.provider.*::*,0.01')

# A Java agent or remote JMX adds a module to the JVM, which then ignores an archive that was created without that
# module. Always adding both modules keeps the archive usable.
readonly AGENT_MODULES=--add-modules=java.instrument,jdk.management.agent

# Speeds up startup. The JVM does not search every jar for an SLF4J provider, load Netty's Flight Recorder events, or
# generate classes for reflective calls. See findings/netty-first-buffer-starts-flight-recorder.sh.
readonly QUICK_START=(-Dslf4j.provider=ch.qos.logback.classic.spi.LogbackServiceProvider -Dslf4j.internal.verbosity=WARN
  -Dio.netty.jfr.enabled=false -Djdk.reflect.useNativeAccessorOnly=true)
# Netty's leak detection would record a stack trace for one buffer in 128.
readonly NO_LEAK_DETECTION=-Dio.netty.leakDetection.level=disabled
# Returns flushed memtables to the operating system.
readonly TRIM_NATIVE_HEAP=-XX:TrimNativeHeapInterval=10000

# The JVM warns about the use of Unsafe by Netty and Maven unless it is explicitly allowed.
readonly ALLOW_UNSAFE=--sun-misc-unsafe-memory-access=allow

# Sets PEER_FLAGS to the permissions for Unsafe, for RocksDB's native library and for one write to a final field
# (see docs/internals/ratis.md).
peer_jvm_flags() {
  PEER_FLAGS=("$ALLOW_UNSAFE" --enable-native-access=ALL-UNNAMED)
  ((JAVA_MAJOR < 26)) || PEER_FLAGS+=(--enable-final-field-mutation=ALL-UNNAMED)
}

# class_archive FILE: sets archive to the flag that uses FILE, or that creates an archive at CAIRN_SAVE_CLASSES. The JVM ignores
# an incompatible archive.
class_archive() {
  archive=()
  if [[ -n ${CAIRN_SAVE_CLASSES:-} ]]; then
    # Cached adapters are machine code for this CPU, and a JDK before 25.0.5 would run them on any other.
    archive=("-XX:AOTCacheOutput=$CAIRN_SAVE_CLASSES" -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching)
  elif [[ -r $1 ]]; then
    archive=("-XX:AOTCache=$1")
  fi
}

# The JVM opens its own files on the lowest free descriptors. With standard input closed, it would read one of them as
# its input. Input and output are opened in the wrong direction, so that using them still fails.
occupy_closed_descriptors() {
  true 9>&2 || exec 2>/dev/null
  { true 9<&0; } 2>/dev/null || exec 0>/dev/null
  { true 9>&1; } 2>/dev/null || exec 1</dev/null
}

# Keeps only the character set of the locale, because RocksDB misreads numbers if the locale has a decimal comma.
# Without a working character set, as under cron, the JVM would lose the letters outside ASCII, so UTF-8 is assumed.
neutral_locale() {
  local characters=${LC_ALL:-${LC_CTYPE:-${LANG:-}}}
  [[ $'\xc3\xa9' == ? || $'\xe9' == [[:alpha:]] ]] || characters=C.UTF-8
  {
    unset "${!LC_@}"
    export LANG=C LC_CTYPE=$characters
  } 2>/dev/null
}

# Exports the user's locale variables as _CAIRN_USER_LOCALE, from which the command line restores them for the user's commands.
# The underscore keeps a peer from taking it for a setting.
save_locale() {
  local name saved=
  for name in LANG "${!LC_@}"; do
    [[ -z ${!name+set} ]] || saved+=$name=${!name}$'\n'
  done
  export _CAIRN_USER_LOCALE=$saved
}

# peer_jvm HOME DIST ARCHIVE ARGUMENT...: sets PEER_JVM to all JVM flags, except the class path, for a peer with these
# arguments. HOME contains conf/, and DIST contains lib/.
peer_jvm() {
  local archive more gc=$DEFAULT_GC
  occupy_closed_descriptors
  neutral_locale
  memory_limit "${@:4}"
  memory_flags
  ((MEMORY_MIB >= MEMORY_SMALL_MIB)) || gc=$SMALL_GC
  peer_jvm_flags
  class_archive "$3"
  if [[ -e $JAVA_HOME/lib/libinstrument.so && -e $JAVA_HOME/lib/libmanagement_agent.so ]]; then
    archive+=("$AGENT_MODULES")
  fi
  [[ ${archive[0]:-} != -XX:AOTCache=* ]] || archive+=("$LATE_NOTIFICATION")
  read -r -a gc <<<"${CAIRN_GC:-$gc}"
  read -r -a more <<<"${CAIRN_JAVA_OPTS:-}"
  # shellcheck disable=SC2034 # used by the scripts that source this
  PEER_JVM=("${MEMORY_FLAGS[@]}" "${gc[@]}" "$TRIM_NATIVE_HEAP" "${INLINING[@]}" "${QUICK_START[@]}" "$NO_LEAK_DETECTION"
    "${PEER_FLAGS[@]}"
    -Djava.library.path="$2/lib/native"
    -Djdk.tls.rejectClientInitiatedRenegotiation=true
    "${archive[@]}"
    -Dlogback.configurationFile="$1/conf/logback.xml"
    ${CAIRN_LOG_FILE:+-Dcairn.log.file="$CAIRN_LOG_FILE"}
    "${more[@]}")
}

# encrypts_bulk_data ARGUMENT...: succeeds if the command may encrypt or hash a lot of data. The optimizing compiler
# makes that three times as fast, but adds a third to the CPU time of a command that sends one request.
encrypts_bulk_data() {
  local words=" $* " bulk=' (migrate|revert|undo|diff|watch|commands|requests|read|keys|--prefix|--from-key) '
  [[ ! $words =~ \ (backup|import)\ |s3:// ]] || return 0
  [[ $words${CAIRN_ENDPOINTS:-} =~ https://|--(from-)?(cacert|cert)|--insecure-skip-tls-verify || -n ${CAIRN_CACERT:-}${CAIRN_CERT:-} ]] || return 1
  [[ $words =~ $bulk || ($words == *" append "* && (-p /dev/stdin || -f /dev/stdin)) ]]
}

# cli_jvm HOME DIST ARCHIVE ARGUMENT...: sets CLI_JVM to all JVM flags, except the class path, for a command.
# A command is too short-lived for the optimizing compiler, unless it encrypts bulk data. The class archive saves most
# of its startup time.
# Only the benchmark and the commands that open a store load native libraries. Without an archive, the other commands
# get no native access, because that flag would prevent the JVM from using its default archive. With an archive, all
# commands need the flags that it was created with.
cli_jvm() {
  local home=$1 dist=$2 archive more jit=(-XX:TieredStopAtLevel=1) access=("$ALLOW_UNSAFE")
  occupy_closed_descriptors
  save_locale
  neutral_locale
  class_archive "$3"
  shift 3
  ! encrypts_bulk_data "$@" || jit=("${LATE_OPTIMIZER[@]}" "${EARLY_CRYPTOGRAPHY[@]}")
  # The archive does not record what to compile, because each command runs different code.
  [[ ${archive[0]:-} != -XX:AOTCacheOutput=* ]] || jit+=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTRecordTraining)
  CLI_JVM=("${jit[@]}" -XX:+UseSerialGC -Xlog:disable "${archive[@]}" "$NO_LEAK_DETECTION" -Dio.netty.transport.noNative=true)
  if [[ -n ${archive[0]:-} || " $* " =~ \ (bench|backup|import|recover|doctor|revert|undo|inspect|--offline(=[^[:space:]]*)?)\  ]]; then
    peer_jvm_flags
    access=("${PEER_FLAGS[@]}" -Djava.library.path="$dist/lib/native")
  fi
  # The JDK's TLS starts sooner than the native one, and supports more kinds of keys.
  [[ " $* " == *" bench "* ]] || CLI_JVM+=(-Dio.netty.handler.ssl.noOpenSsl=true)
  read -r -a more <<<"${CAIRN_CLI_JAVA_OPTS:-}"
  CLI_JVM+=("${access[@]}" -Dlogback.configurationFile="$home/conf/logback-cli.xml" "${more[@]}")
}
