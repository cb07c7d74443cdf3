# shellcheck shell=bash
# Keeps a Kubernetes node from changing the machine: it gets namespaces and cgroups of its own, and cannot write machine-wide settings.
# Sourced. Needs cgroup v1.

# What a kubelet insists on, and would otherwise set for the whole machine.
readonly KUBELET_SYSCTLS=(vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000)

cgroups=()

# Prints the controllers of each hierarchy, and the cgroup of this process in it.
hierarchies() { awk -F: '$2 != "" { print $2, $3 }' /proc/self/cgroup; }

# isolated COMMAND...: runs it as process 1 of new namespaces. All processes, mounts and networks end with it.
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
  # In the background, so that this shell can act on signals.
  (
    for group in "${cgroups[@]}"; do
      echo "$BASHPID" >"$group/cgroup.procs"
    done
    exec unshare --net --mount --uts --ipc --cgroup --pid --fork --kill-child --mount-proc "$@"
  ) <&0 &
  wait $!
}

# Ends what isolated started, and removes its cgroups.
end_isolation() {
  local group running
  running=$(jobs -pr)
  [[ -z $running ]] || kill -KILL "$running"
  for group in "${cgroups[@]}"; do
    eventually quietly find "$group" -depth -type d -delete
  done
}

# Inside: hides or protects all that a node writes to outside of its own directory.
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
  # Only the settings of this network stay writable.
  mount --bind /proc/sys/net /proc/sys/net
  mount --rbind /proc/sys /proc/sys
  mount -o remount,bind,ro /proc/sys
  for setting in "${KUBELET_SYSCTLS[@]}"; do
    echo "${setting#*=}" >"/run/${setting//\//.}"
    mount --bind "/run/${setting//\//.}" "/proc/sys/${setting%=*}"
  done
  # The kubelet needs this. Nothing reaches the machine, because unshare has made all mounts private before.
  mount --make-rshared /
}
