#!/usr/bin/env bash
# Measures seed data on Linux: declared topics, a file of records, a save, and a start from the saved state.
#
#   tests/load/seed.sh PROGRAM [MEGABYTES]
set -euo pipefail

readonly program=$1 megabytes=${2:-100}
work=$(mktemp --directory)
broker=
trap '[ -z "$broker" ] || kill -KILL "$broker"; rm -rf "$work"' EXIT

now_ms() { echo $(($(date +%s%N) / 1000000)); }

report() { printf '%-28s %6d ms, peak memory %d MB\n' "$1" $(($(now_ms) - began)) $(($(awk '/VmHWM/ { print $2 }' "/proc/$broker/status") / 1024)); }

# start LABEL FILE starts a broker on an empty data directory, and waits for its start-up line.
start() {
    rm -rf "$work/data"
    began=$(now_ms)
    exec {log}< <(exec "$program" --port 0 --override "log.dirs=$work/data" --override schema.registry.listeners= --from "$2")
    broker=$!
    grep --quiet 'is ready on' <&"$log"
    report "$1"
}

stop() {
    kill "$broker"
    cat <&"$log" >/dev/null
    broker=
}

awk 'BEGIN { print "topics:"; for (i = 0; i < 1000; i++) printf "  topic-%d: { partitions: 1, configs: { retention.ms: 3600000 } }\n", i }' >"$work/topics.yaml"
start "1,000 declared topics" "$work/topics.yaml"
stop

# Lines of about 235 bytes. The random numbers keep them from compressing better than real records.
awk -v limit=$((megabytes * 1000000)) 'BEGIN {
    for (i = 0; bytes < limit; i++) {
        line = sprintf("{\"key\":\"customer-%d\",\"value\":{\"id\":%d,\"status\":\"paid\",\"total\":%.2f,\"trace\":\"%08x%08x%08x%08x\",", i % 5000, i, rand() * 500,
            rand() * 2 ^ 31, rand() * 2 ^ 31, rand() * 2 ^ 31, rand() * 2 ^ 31)
        line = line sprintf("\"items\":[{\"sku\":\"A-%d\",\"count\":1}],\"note\":\"Please leave the parcel at the front desk of building %d.\"}}", rand() * 1000, rand() * 100)
        print line
        bytes += length(line) + 1
    }
}' >"$work/orders.jsonl"
start "$megabytes MB of records" "$work/orders.jsonl"

segments=$(du --summarize --apparent-size --block-size=1000000 "$work/data/orders-0" | cut --fields=1)
began=$(now_ms)
"$program" save "$work/state.tar.zst" --override "log.dirs=$work/data" >/dev/null 2>&1
report "save of $segments MB"
stop

start "start from that state" "$work/state.tar.zst"
stop
