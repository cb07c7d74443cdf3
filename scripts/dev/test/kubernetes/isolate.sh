# shellcheck shell=bash
# Isolates a Kubernetes node from the host. The node gets its own namespaces and cgroups, and cannot change host-wide
# settings. Source this file. Needs cgroup v1.

# The kernel settings that the kubelet requires, and would otherwise apply to the whole host.
readonly KUBELET_SYSCTLS=(vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000)

cgroups=()

# Prints the controllers of each hierarchy, and the cgroup of this process in it.
hierarchies() { awk -F: '$2 != "" { print $2, $3 }' /proc/self/cgroup; }

# isolated COMMAND...: runs the command as process 1 of new namespaces. All processes, mounts and networks in them are
# removed when it exits.
isolated() {
  local controllers path group
  while read -r controllers path; do
    group=/sys/fs/cgroup/${controllers#name=}${path%/}/cairn-kubernetes-$$
    mkdir "$group"
    cgroups+=("$group")
    if [[ $controllers == cpuset ]]; then
      cat "$group/../cpuset.cpus" >"$group/cpuset.cpus"
      cat "$group/../cpuset.mems" >"$group/cpuset.mems"
    fi
  done < <(hierarchies)
  # Run in the background, so that this shell can handle signals.
  (
    for group in "${cgroups[@]}"; do
      echo "$BASHPID" >"$group/cgroup.procs"
    done
    exec unshare --net --mount --uts --ipc --cgroup --pid --fork --kill-child --mount-proc "$@"
  ) <&0 &
  wait $!
}

# Kills the isolated command, and removes its cgroups.
end_isolation() {
  local group running
  running=$(jobs -pr)
  [[ -z $running ]] || kill -KILL "$running"
  for group in "${cgroups[@]}"; do
    eventually quietly find "$group" -depth -type d -delete
  done
}

# Runs inside the namespaces. Hides or write-protects every path that a node writes to outside its own directory.
confine_mounts() {
  local dir controllers setting
  for dir in /run /var/log /var/lib; do
    mount -t tmpfs tmpfs "$dir"
  done
  # Shows the interfaces of this network namespace.
  mount -t sysfs sysfs /sys
  mount -o remount,bind,ro /sys
  mount -t tmpfs tmpfs /sys/fs/cgroup
  while read -r controllers _; do
    dir=/sys/fs/cgroup/${controllers#name=}
    mkdir "$dir"
    mount -t cgroup -o "${controllers/name=/none,name=}" cgroup "$dir"
  done < <(hierarchies)
  # Only the settings of this network namespace stay writable.
  mount --bind /proc/sys/net /proc/sys/net
  mount --rbind /proc/sys /proc/sys
  mount -o remount,bind,ro /proc/sys
  for setting in "${KUBELET_SYSCTLS[@]}"; do
    echo "${setting#*=}" >"/run/${setting//\//.}"
    mount --bind "/run/${setting//\//.}" "/proc/sys/${setting%=*}"
  done
  # The kubelet needs shared mounts. They do not propagate to the host, because unshare first made all mounts private.
  mount --make-rshared /
}
