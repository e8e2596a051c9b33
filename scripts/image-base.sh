#!/usr/bin/env bash
# Makes the images that the tests of the Dockerfile build on, without an image registry: `base` from this machine's Debian packages, with what
# the Dockerfile's usual base has, and `system`, the stage that adds packages to it. It needs root.
# Usage: scripts/image-base.sh FOLDER. scripts/image-engine.sh then runs the tests.
set -euo pipefail
store=$(realpath --canonicalize-missing "$1")
cd "$(dirname "$0")/.."
buildah=(env CONTAINERS_STORAGE_CONF="$store/storage.conf" buildah)

# Makes an empty store. image-engine.sh uses the same configuration.
create_store() {
    # An interrupted build leaves containers mounted.
    [ ! -f "$store/storage.conf" ] || "${buildah[@]}" umount --all >/dev/null 2>&1 || true
    rm -rf "$store"
    mkdir -p "$store"
    cat >"$store/storage.conf" <<END
[storage]
driver = "$1"
graphroot = "$store/images"
runroot = "$store/run"
[storage.options.overlay]
skip_mount_home = "true"
END
}

suite=$(sed --quiet 's/^VERSION_CODENAME=//p' /etc/os-release)
# shellcheck disable=SC2016 # apt expands it.
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' "Codename: $suite" | sed --quiet 1p)

# vfs copies all files for each container. overlay does not, but some file systems cannot hold it.
create_store overlay
"${buildah[@]}" images >/dev/null || create_store vfs
container=$("${buildah[@]}" from scratch)
root=$("${buildah[@]}" mount "$container")
debootstrap --variant=minbase --include=ca-certificates,openssl "$suite" "$root" "${mirror:?apt has no Debian source; run apt-get update}"
rm -rf "$root"/var/cache/apt/archives/*.deb "$root"/var/cache/apt/*.bin "$root"/var/lib/apt/lists/* "$root"/usr/share/{doc,info,locale,man}/*
"${buildah[@]}" config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
"${buildah[@]}" commit --quiet --rm "$container" localhost/base
"${buildah[@]}" bud --isolation chroot --format docker --pull-never --build-arg BASE=localhost/base --target system --tag localhost/system .
