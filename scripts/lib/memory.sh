# shellcheck shell=bash
# Derives the JVM flags from --memory-limit. The peer validates the limit and divides the remaining memory (see
# MemoryPlan). Source this file. It runs no external programs.

readonly MEMORY_MIN_MIB=256 MEMORY_DEFAULT_MIB=1024
# Below this limit, the JVM uses neither G1 nor the optimizing compiler, because they need too much native memory.
readonly MEMORY_SMALL_MIB=512
# A larger heap would need wider pointers, and could not use the class archive.
readonly HEAP_MAX_MIB=30720

# setting KEY ARGUMENT...: sets SETTING to the value that a peer with these arguments would read for the key, from its
# flags, the environment or its configuration file. SETTING is empty if the default applies.
setting() {
  local key=$1 variable=${1^^} line
  variable=${variable//-/_}
  shift
  local given=("$@") cairn=CAIRN_$variable etcd=ETCD_$variable i
  SETTING=${!cairn:-${!etcd:-}}
  for ((i = 0; i < ${#given[@]}; i++)); do
    case ${given[i]} in
      "--$key="* | "-$key="*) SETTING=${given[i]#*=} ;;
      "--$key" | "-$key") SETTING=${given[i + 1]:-} ;;
    esac
  done
  [[ -z $SETTING && $key != config-file ]] || return 0
  setting config-file "$@"
  local file=$SETTING pattern="^[[:space:]]*${key}[[:space:]=:]+[\"']?([^\"'#]*[^\"'#[:space:]])"
  SETTING=
  [[ -f $file && -r $file ]] || return 0
  while IFS= read -r line || [[ -n $line ]]; do
    [[ ! ${line#$'\xef\xbb\xbf'} =~ $pattern ]] || SETTING=${BASH_REMATCH[1]}
  done <"$file"
}

# cgroup_memory ROOT: sets CGROUP_BYTES to the lowest memory limit of this process's cgroup and its ancestors, or to
# empty if there is no limit. A container may see the host's cgroup path although only its own cgroup is mounted. The
# search then finds the limit at the root of the mount.
cgroup_memory() {
  local root=$1 controllers path file bytes
  CGROUP_BYTES=
  [[ -r $root/proc/self/cgroup ]] || return 0
  while IFS=: read -r _ controllers path; do
    while true; do
      case ,$controllers, in
        ,,) file=$root/sys/fs/cgroup$path/memory.max ;;
        *,memory,*) file=$root/sys/fs/cgroup/memory$path/memory.limit_in_bytes ;;
        *) break ;;
      esac
      # An unlimited cgroup reports "max" in version 2, and a 19-digit number in version 1.
      if [[ -r $file ]] && read -r bytes <"$file" && [[ $bytes =~ ^[0-9]{1,18}$ ]] && ((bytes <= ${CGROUP_BYTES:-bytes})); then
        CGROUP_BYTES=$bytes
      fi
      [[ $path == */* ]] || break
      path=${path%/*}
    done
  done <"$root/proc/self/cgroup"
}

# read_mebibytes TEXT: sets MEMORY_MIB if the text is a size, in the spellings of ByteSize.
read_mebibytes() {
  local -A powers=([b]=0 [k]=1 [m]=2 [g]=3 [t]=4 [p]=5 [e]=6)
  [[ ${1,,} =~ ^[[:space:]]*([0-9]+)(\.([0-9]+))?[[:space:]]*(([kmgtpe])(ib?|b)|b)?[[:space:]]*$ ]] || return 0
  local base=1024 fraction=${BASH_REMATCH[3]}000000 unit
  [[ ${BASH_REMATCH[6]} != b ]] || base=1000
  unit=$((base ** ${powers[${BASH_REMATCH[5]:-b}]}))
  MEMORY_MIB=$(((10#${BASH_REMATCH[1]} * unit + 10#${fraction:0:6} * unit / 1000000) >> 20))
}

# memory_limit ARGUMENT...: sets MEMORY_MIB for a peer with these arguments, and exports the limit of its cgroup.
# shellcheck disable=SC2120 # jvm.sh passes arguments
memory_limit() {
  cgroup_memory /
  unset CAIRN_CGROUP_MEMORY
  MEMORY_MIB=$MEMORY_DEFAULT_MIB
  if [[ -n $CGROUP_BYTES ]]; then
    export CAIRN_CGROUP_MEMORY=$CGROUP_BYTES
    MEMORY_MIB=$((CGROUP_BYTES >> 20))
  fi
  setting memory-limit "$@"
  read_mebibytes "$SETTING"
  ((MEMORY_MIB >= MEMORY_MIN_MIB)) || MEMORY_MIB=$MEMORY_MIN_MIB
}

# memory_flags: sets MEMORY_FLAGS for MEMORY_MIB.
memory_flags() {
  local heap=$(((MEMORY_MIB - 64) / 2))
  ((heap <= HEAP_MAX_MIB)) || heap=$HEAP_MAX_MIB
  # The peer's own budgets keep direct memory far below this maximum. Netty keeps a 2 MiB chunk in each arena, and by
  # default has two arenas per core.
  MEMORY_FLAGS=(-Xms48m "-Xmx${heap}m" "-XX:MaxDirectMemorySize=$((MEMORY_MIB - heap))m"
    "-Dio.netty.allocator.numDirectArenas=$((MEMORY_MIB / MEMORY_MIN_MIB))")
  # Limit glibc's arenas. By default it has eight per core, and one arena cannot reuse memory that was freed in another.
  export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-$((MEMORY_MIB / 128))}
  if ((MEMORY_MIB < MEMORY_SMALL_MIB)); then
    MEMORY_FLAGS+=(-XX:TieredStopAtLevel=1)
    # Without a fixed threshold, glibc raises it dynamically and then retains the freed blocks of large values.
    export MALLOC_MMAP_THRESHOLD_=131072
  fi
}

# share_memory PEERS: divides the cgroup's memory limit among the local peers, unless a limit is configured. Otherwise
# each peer would size itself for the whole cgroup.
share_memory() {
  # shellcheck disable=SC2119 # local peers get the limit from variables only
  memory_limit
  [[ -n $CGROUP_BYTES && ${SETTING:-auto} == auto ]] || return 0
  local share=$((MEMORY_MIB / $1))
  ((share <= MEMORY_DEFAULT_MIB)) || share=$MEMORY_DEFAULT_MIB
  ((share >= MEMORY_MIN_MIB)) || share=$MEMORY_MIN_MIB
  export CAIRN_MEMORY_LIMIT=${share}MiB
}
