#!/usr/bin/env bash
# Measures seed data on Linux: declared topics, a file of records, a save, a start from the saved state, and CSV as Avro.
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

mkdir "$work/csv"
cat >"$work/csv/sales.avsc" <<'SCHEMA'
{"type": "record", "name": "Sale", "fields": [
  {"name": "id", "type": "long"},
  {"name": "customer", "type": "string"},
  {"name": "country", "type": ["null", "string"]},
  {"name": "quantity", "type": "int"},
  {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 10, "scale": 2}},
  {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}}]}
SCHEMA
for rows in 250000 1000000; do
    awk -v rows="$rows" 'BEGIN {
        print "id,customer,country,quantity,price,at"
        for (i = 0; i < rows; i++) printf "%d,customer-%d,DE,%d,%.2f,2026-01-31T12:00:%02dZ\n", i, i % 5000, i % 9, rand() * 500, i % 60
    }' >"$work/csv/sales.csv"
    start "$rows CSV rows as Avro" "$work/csv"
    awk -v ticks="$(getconf CLK_TCK)" '{ printf "  CPU time %.1f s\n", ($14 + $15) / ticks }' "/proc/$broker/stat"
    stop
done
