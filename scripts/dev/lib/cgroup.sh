# shellcheck shell=bash
# Limits the memory of processes with cgroup v1 or v2. Needs root. Sourced after common.sh.

if [[ -d /sys/fs/cgroup/memory ]]; then
  CGROUPS=/sys/fs/cgroup/memory$(sed -n 's/^[0-9]*:memory://p' /proc/self/cgroup)/cairn-test-$$ CGROUP_LIMIT=memory.limit_in_bytes
else
  # In version 2, a cgroup that has processes cannot limit its children, unless it is the root.
  CGROUPS=/sys/fs/cgroup/cairn-test-$$ CGROUP_LIMIT=memory.max
fi
readonly CGROUPS CGROUP_LIMIT

can_limit_memory() { mkdir "$CGROUPS-n1" 2>/dev/null && [[ -w $CGROUPS-n1/$CGROUP_LIMIT ]]; }

# limit_memory NAME MIB PID: moves the process into the cgroup of that name.
limit_memory() {
  mkdir -p "$CGROUPS-$1"
  say $(($2 << 20)) >"$CGROUPS-$1/$CGROUP_LIMIT"
  say "$3" >"$CGROUPS-$1/cgroup.procs"
}

remove_cgroups() { rmdir "$CGROUPS"-* 2>/dev/null || true; }
