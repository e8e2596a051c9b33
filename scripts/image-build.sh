# Builds the Dockerfile on the images of image-base.sh, whose store CONTAINERS_STORAGE_CONF names.
# shellcheck shell=bash

# build_image ARCHIVE NAME BINARY [OPTION...] uses buildah, because Debian's `docker build` has no --build-context.
build_image() {
    local tag=localhost/built-$RANDOM
    buildah bud --quiet --isolation chroot --format docker --pull-never --tag "$tag" "${@:4}" \
        --build-arg BASE=localhost/system --build-arg MINIMAL_BASE=localhost/base --build-arg BINARY=released \
        --build-arg BUILDARCH=amd64 --build-arg TARGETARCH=amd64 \
        --build-context "release=$(dirname "$3")" "$(dirname "${BASH_SOURCE[0]}")/.." >/dev/null
    buildah push --quiet "$tag" "docker-archive:$1:$2"
    buildah rmi --force "$tag" >/dev/null
}
