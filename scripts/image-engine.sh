#!/usr/bin/env bash
# A private Docker engine for the tests of the image. It needs root, and a FOLDER that scripts/image-base.sh has made.
#   scripts/image-engine.sh install FOLDER          downloads the engine, a newer client, Compose and Node.js into FOLDER
#   scripts/image-engine.sh run FOLDER COMMAND...   builds the images with COMPAT_NATIVE_BINARY, and runs COMMAND beside the engine
# The engine and the command share new network, mount and process namespaces. They have no route out, and leave no process behind.
set -euo pipefail
if [ $# -lt 2 ]; then
    echo "usage: $0 install FOLDER | run FOLDER COMMAND..." >&2
    exit 2
fi
action=$1
store=$(realpath "$2")
shift 2
readonly programs=$store/programs state=$store/engine gateway=172.17.0.1
# shellcheck source=scripts/image-build.sh
source "$(dirname "$0")/image-build.sh"

# The packages are only unpacked, because their installation would start a system-wide engine.
install_programs() {
    local package
    rm -rf "$programs"
    mkdir -p "$programs/packages"
    (cd "$programs/packages" && apt-get --quiet download docker.io containerd runc tini)
    for package in "$programs"/packages/*.deb; do
        dpkg-deb --extract "$package" "$programs"
    done
    rm -r "$programs/packages"
    micromamba create --quiet --yes --prefix "$programs/conda" --channel conda-forge docker-compose=5 nodejs=22
    # Aspire refuses Debian's client as too old.
    micromamba create --quiet --yes --prefix "$programs/newer" --channel conda-forge docker-cli=29
}

# Control groups outlive the namespaces.
clean_up() {
    find /sys/fs/cgroup -depth -type d -regex ".*/$COMPAT_ENGINE\(/.*\)?" -delete || true
    rm -rf "$state/data" "$state/containerd"
}

run_in_namespaces() {
    : "${COMPAT_NATIVE_BINARY:?must name a published binary}"
    exec {lock}>"$store/engine.lock"
    flock "$lock"
    rm -rf "$state"
    mkdir -p "$state/client"
    export COMPAT_ENGINE=compat-engine-$$
    trap clean_up EXIT
    unshare --net --mount --pid --mount-proc --kill-child bash "$0" inside "$store" "$@"
}

# Hides the machine's sockets, name server and Docker settings.
isolate() {
    echo "nameserver $gateway" >"$state/resolv.conf"
    mount --bind "$state/resolv.conf" /etc/resolv.conf
    mount --types tmpfs tmpfs /run
    ip link set lo up
    unset DOCKER_CONTEXT DOCKER_TLS_VERIFY http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY
    echo '{}' >"$state/client/config.json"
    export PATH=$programs/conda/bin:$programs/usr/bin:$programs/usr/sbin:$PATH
    export DOCKER_HOST=unix:///run/compat-engine.sock DOCKER_CONFIG=$state/client COMPAT_NEWER_DOCKER=$programs/newer/bin
}

start_engine() {
    cat >"$state/containerd.toml" <<END
version = 2
root = "$state/containerd"
disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]
END
    # The parent control group is relative, so that the caller's limits also apply to the containers.
    cat >"$state/daemon.json" <<END
{
  "hosts": ["$DOCKER_HOST"],
  "containerd": "/run/containerd/containerd.sock",
  "data-root": "$state/data",
  "deprecated-key-path": "$state/key.json",
  "cgroup-parent": "$COMPAT_ENGINE",
  "bip": "$gateway/16",
  "dns": ["$gateway"]
}
END
    containerd --config "$state/containerd.toml" &>"$state/containerd.log" &
    dockerd --config-file "$state/daemon.json" &>"$state/dockerd.log" &
    local engine=$! deadline=$((SECONDS + 180))
    until DOCKER_API_VERSION=$(docker version --format '{{.Server.APIVersion}}' 2>/dev/null); do
        if ((SECONDS > deadline)) || ! kill -0 "$engine" 2>/dev/null; then
            echo 'error: the Docker engine did not start' >&2
            tail "$state"/*.log >&2
            exit 1
        fi
        sleep 0.2
    done
    # Ryuk is an image that Testcontainers would pull.
    export DOCKER_API_VERSION TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_HOST_OVERRIDE=localhost
    # Aspire would pull the base image of its tunnel.
    export ASPIRE_ENABLE_CONTAINER_TUNNEL=false

    # Without a name server, each lookup of an unknown name would wait for its timeout.
    dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --address='/#/' --bind-interfaces --listen-address="$gateway"
}

load_archive() {
    docker load --quiet --input "$state/image.tar" >/dev/null
    rm "$state/image.tar"
}

# build NAME OPTION...
build() {
    build_image "$state/image.tar" "$1" "$COMPAT_NATIVE_BINARY" "${@:2}"
    load_archive
}

run_inside() {
    if [ $$ -ne 1 ]; then
        echo "error: only '$0 run' may start the engine" >&2
        exit 2
    fi
    isolate
    start_engine
    export CONTAINERS_STORAGE_CONF=$store/storage.conf
    buildah push --quiet localhost/base "docker-archive:$state/image.tar:compat:base"
    load_archive
    build compat:latest
    build compat:minimal --target minimal
    # Some Testcontainers modules read a Confluent version from the tag.
    docker tag compat compat:8.0.0
    "$@"
}

case $action in
    install) install_programs ;;
    run) run_in_namespaces "$@" ;;
    inside) run_inside "$@" ;;
    *) echo "error: $action is neither install nor run" >&2 && exit 2 ;;
esac
