#!/usr/bin/env bash
# Compares a broker's peak memory for twenty current consumers and for twenty that send Fetch v1. Each asks for 50 MB at a time.
# It fails if the old ones need more than twice the memory. It needs Linux and kcat.
set -euo pipefail

program=${1:?usage: old-consumers.sh PROGRAM}
readonly consumers=20 records=60000 fetch_bytes=52428800
folder=$(mktemp -d)
broker=
trap '[ -z "$broker" ] || kill "$broker"; wait; rm -rf "$folder"' EXIT

# measure NAME KCAT_OPTION... sets peak to the peak resident memory of a new broker, in KiB.
measure() {
    local name=$1 address='' readers=() reader
    : >"$folder/log"
    "$program" --override "log.dirs=$folder/$name" --override listeners=PLAINTEXT://127.0.0.1:0 \
        --override schema.registry.listeners= >>"$folder/log" 2>&1 &
    broker=$!
    while [ -z "$address" ]; do
        sleep 0.1
        kill -0 "$broker"
        address=$(grep -oP ' is ready on .*?\K127.0.0.1:\d+' "$folder/log" || true)
    done

    seq -f '%01000.0f' "$records" | kcat -P -b "$address" -t records
    for _ in $(seq "$consumers"); do
        kcat -C -b "$address" -t records -e -q -f '%o\n' -X "max.partition.fetch.bytes=$fetch_bytes" "${@:2}" | wc -l | grep -qx "$records" &
        readers+=($!)
    done
    for reader in "${readers[@]}"; do
        wait "$reader"
    done

    peak=$(awk '/^VmHWM/ { print $2 }' "/proc/$broker/status")
    echo "$name consumers: $((peak / 1024)) MB"
    kill "$broker"
    wait "$broker" || true
    broker=
}

measure current
current=$peak
measure old -X api.version.request=false -X broker.version.fallback=0.9.0
grep -o 'uses Fetch v1' "$folder/log"
[ "$peak" -le $((2 * current)) ]
