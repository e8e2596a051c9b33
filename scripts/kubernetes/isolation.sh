# Keeps the private Kubernetes from changing the machine.
# shellcheck shell=bash

readonly node_address=10.50.0.1 pod_network=10.50.0.0/16 service_network=10.51.0.0/16

has_unified_control_groups() { [ -e /sys/fs/cgroup/cgroup.controllers ]; }

# Prints the folder and the mount options of each hierarchy of cgroup v1.
list_hierarchies() { findmnt --noheadings --raw --types cgroup --output TARGET,FS-OPTIONS; }

# The kubelet takes the group that it starts in as the root, and creates its own groups below.
enter_control_groups() {
    local folder options own group
    if has_unified_control_groups; then
        # A group with processes cannot pass controllers on, so the new one is beside the caller's.
        own=$(cut --delimiter=: --fields=3 /proc/self/cgroup)
        group=/sys/fs/cgroup$(dirname "$own")/$COMPAT_KUBERNETES
        mkdir "$group"
        echo "$BASHPID" >"$group/cgroup.procs"
        return
    fi
    while read -r folder options; do
        own=$(grep --extended-regexp "[:,=]$(basename "$folder")[:,]" /proc/self/cgroup | cut --delimiter=: --fields=3)
        group=$folder$own/$COMPAT_KUBERNETES
        mkdir "$group"
        if [[ $options == *cpuset* ]]; then
            cp "$group"/../cpuset.{cpus,mems} "$group"
        fi
        # The whole cluster would otherwise get as much processor time as one thread of a build beside it.
        if [ -e "$group/cpu.shares" ]; then
            echo 16384 >"$group/cpu.shares"
        fi
        echo "$BASHPID" >"$group/cgroup.procs"
    done < <(list_hierarchies)
}

# Control groups outlive the namespaces, and stay busy while the kernel ends their processes.
remove_control_groups() {
    local deadline=$((SECONDS + 20))
    until find /sys/fs/cgroup -depth -type d -regex ".*/$COMPAT_KUBERNETES\(/.*\)?" -delete 2>/dev/null || ((SECONDS > deadline)); do
        sleep 0.2
    done
}

# Mounts a read-only /sys for this network, with only this run's control groups.
replace_sys() {
    local hierarchies folder options
    hierarchies=$(list_hierarchies || true)
    umount --lazy --recursive /sys
    mount --types sysfs sysfs /sys
    mount --options remount,bind,ro /sys
    if [ -z "$hierarchies" ]; then
        mount --types cgroup2 cgroup2 /sys/fs/cgroup
        mkdir /sys/fs/cgroup/init
        echo 1 >/sys/fs/cgroup/init/cgroup.procs
        options=$(sed 's/[a-z_]\+/+&/g' /sys/fs/cgroup/cgroup.controllers)
        echo "$options" >/sys/fs/cgroup/cgroup.subtree_control
        return
    fi
    mount --types tmpfs tmpfs /sys/fs/cgroup
    while read -r folder options; do
        mkdir "$folder"
        mount --types cgroup --options "$(tr , '\n' <<<"$options" | grep --invert-match release_agent | paste --serial --delimiters=,)" cgroup "$folder"
    done <<<"$hierarchies"
}

# The kubelet would set these for the whole machine. It finds files that already have its values.
protect_kernel_settings() {
    local -A wanted=(
        [kernel/keys/root_maxbytes]=25000000 [kernel/keys/root_maxkeys]=1000000 [kernel/panic]=10 [kernel/panic_on_oops]=1
        [vm/overcommit_memory]=1 [vm/panic_on_oom]=0
    )
    local name
    mount --bind /proc/sys /proc/sys
    mount --bind /proc/sys/net /proc/sys/net
    mount --options remount,bind,ro /proc/sys
    for name in "${!wanted[@]}"; do
        echo "${wanted[$name]}" >"/run/${name//\//.}"
        mount --bind "/run/${name//\//.}" "/proc/sys/$name"
    done
}

# The programs write to fixed paths in these folders.
replace_folders() {
    mount --types tmpfs tmpfs /run
    mount --types tmpfs tmpfs /var/log
    mkdir -p /run/lib/{changes,work}
    mount --types overlay --options lowerdir=/var/lib,upperdir=/run/lib/changes,workdir=/run/lib/work overlay /var/lib
}

create_network() {
    hostname node
    ip link set lo up
    # A bridge without its own hardware address takes that of a pod, and changes it when the pod ends.
    ip link add pods address 02:50:00:00:00:01 type bridge
    ip address add "$node_address/16" dev pods
    ip link set pods up
    ip route add "$service_network" dev pods
    echo "nameserver $node_address" >/run/resolv.conf
    mount --bind /run/resolv.conf /etc/resolv.conf
    unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY CONTAINERD_ADDRESS
}

isolate() {
    replace_folders
    replace_sys
    protect_kernel_settings
    create_network
    # Volumes must propagate from the kubelet to containers. The namespace has no tie to the machine's mounts any more.
    mount --make-rshared /
}
