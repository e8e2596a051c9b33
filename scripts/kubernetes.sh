#!/usr/bin/env bash
# A private Kubernetes of one node for the tests of the Helm chart. It needs root, and a FOLDER that scripts/image-base.sh has made.
#   scripts/kubernetes.sh install FOLDER          downloads Kubernetes, Helm and a container runtime into FOLDER
#   scripts/kubernetes.sh run FOLDER COMMAND...   builds the images with COMPAT_NATIVE_BINARY, and runs COMMAND beside the cluster
# With COMPAT_RELEASED_BINARY, it also builds compat:released. The cluster and the command share new namespaces, without a route out.
set -euo pipefail
if [ $# -lt 2 ]; then
    echo "usage: $0 install FOLDER | run FOLDER COMMAND..." >&2
    exit 2
fi
action=$1
store=$(realpath "$2")
scripts=$(realpath "$(dirname "$0")")
shift 2
readonly programs=$store/kubernetes-programs state=$store/kubernetes
# shellcheck source=scripts/kubernetes/isolation.sh
source "$scripts/kubernetes/isolation.sh"
# shellcheck source=scripts/kubernetes/cluster.sh
source "$scripts/kubernetes/cluster.sh"
# shellcheck source=scripts/image-build.sh
source "$scripts/image-build.sh"

# The packages are only unpacked, because their installation would start a system-wide containerd.
install_programs() {
    local package
    rm -rf "$programs"
    mkdir -p "$programs/packages"
    (cd "$programs/packages" && apt-get --quiet download containerd containernetworking-plugins runc)
    for package in "$programs"/packages/*.deb; do
        dpkg-deb --extract "$package" "$programs"
    done
    rm -r "$programs/packages"
    micromamba create --quiet --yes --prefix "$programs/conda" --channel conda-forge \
        kubernetes-server=1.34 kubernetes-client=1.34 kubernetes-helm=4 etcd=3 coredns=1
}

# Each pod has a container that only holds its namespaces. Kubernetes would pull its image.
build_sandbox_image() {
    local container
    container=$(buildah from --pull-never localhost/base)
    buildah config --user 65535 --cmd 'sleep infinity' "$container"
    buildah commit --quiet --rm "$container" "docker-archive:$state/images/sandbox.tar:localhost/sandbox:1" >/dev/null
}

build_images() {
    export CONTAINERS_STORAGE_CONF=$store/storage.conf
    mkdir "$state/images"
    build_sandbox_image
    build_image "$state/images/minimal.tar" compat:minimal "$COMPAT_NATIVE_BINARY" --target minimal
    build_image "$state/images/latest.tar" compat:latest "$COMPAT_NATIVE_BINARY"
    if [ -n "${COMPAT_RELEASED_BINARY-}" ]; then
        build_image "$state/images/released.tar" compat:released "$COMPAT_RELEASED_BINARY"
    fi
}

run_in_namespaces() {
    : "${COMPAT_NATIVE_BINARY:?must name a published binary}"
    exec {lock}>"$store/kubernetes.lock"
    flock "$lock"
    rm -rf "$state"
    mkdir -p "$state/logs"
    export COMPAT_KUBERNETES=compat-kubernetes-$$
    trap 'remove_control_groups; rm -rf "$state"/{containerd,images,kubelet,volumes}' EXIT
    (
        enter_control_groups
        exec unshare --cgroup --ipc --mount --net --pid --uts --mount-proc --kill-child bash "$0" inside "$store" "$@"
    )
}

run_inside() {
    if [ $$ -ne 1 ]; then
        echo "error: only '$0 run' may start the cluster" >&2
        exit 2
    fi
    build_images
    export PATH=$programs/conda/bin:$programs/usr/bin:$programs/usr/sbin:$PATH
    isolate
    start_cluster
    "$@"
}

case $action in
    install) install_programs ;;
    run) run_in_namespaces "$@" ;;
    inside) run_inside "$@" ;;
    *) echo "error: $action is neither install nor run" >&2 && exit 2 ;;
esac
