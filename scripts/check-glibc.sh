#!/usr/bin/env bash
# Usage: scripts/check-glibc.sh VERSION BINARY. Fails if the binary needs a newer glibc than VERSION.
set -euo pipefail
promised=$1 binary=$2

needed=$(readelf --version-info "$binary" | grep --only-matching --perl-regexp 'GLIBC_\K[0-9.]+' | sort --version-sort | tail -n 1)
if ! printf '%s\n' "$needed" "$promised" | sort --version-sort --check=quiet; then
    echo "error: $binary needs glibc $needed, but the packages promise $promised. Link it on an older system." >&2
    exit 1
fi
