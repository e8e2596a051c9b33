#!/usr/bin/env bash
# Compares compat read --where with kcat | jq on JSON records, and its memory with that for ten times as many records.
# It fails if the results differ, if the search is less than three times as fast, or if its memory grows by more than a tenth.
#
#   tests/load/search.sh PROGRAM [RECORDS]
set -euo pipefail

readonly program=$1 records=${2:-1000000}
work=$(mktemp --directory)
broker=
trap '[ -z "$broker" ] || kill -KILL "$broker"; rm -rf "$work"' EXIT

exec {log}< <(exec "$program" --override listeners=PLAINTEXT://127.0.0.1:0 --override "log.dirs=$work/data" --override schema.registry.listeners=)
broker=$!
address=$(grep --max-count=1 'is ready on' <&"$log" | grep --only-matching '127\.0\.0\.1:[0-9]*' | sed --quiet 1p)
"$program" topics --bootstrap-server "$address" --create --topic orders --partitions 6 >/dev/null

awk -v count="$records" 'BEGIN {
    for (i = 0; i < count; i++) {
        printf "%d\t{\"id\":%d,\"status\":\"paid\",\"total\":%d,\"items\":[{\"sku\":\"A-%d\",\"count\":1}],", i, i, rand() * 500, rand() * 1000
        printf "\"customer\":{\"id\":%d,\"country\":\"DE\"}}\n", i % 5000
    }
}' >"$work/orders.txt"

fill() { kcat -b "$address" -P -t orders -K '\t' -l "$work/orders.txt"; }

# measure NAME COMMAND... prints the seconds and the peak kilobytes of the median of three runs.
measure() {
    for _ in 1 2 3; do
        /usr/bin/time --format '%e %M' --append --output "$work/$1.times" "${@:2}" >"$work/$1.found"
    done
    sort --numeric-sort "$work/$1.times" | sed --quiet 2p
}

search=("$program" read orders -b "$address" --where customer.id=7 --format '%s\n')

# With its defaults, librdkafka pauses for a second whenever its queue is full, and waits at the topic's end.
consumer="kcat -b $address -C -t orders -e -q -X queued.min.messages=10000000 -X queued.max.messages.kbytes=2000000 -X fetch.wait.max.ms=10"

fill
read -r seconds kilobytes < <(measure compat "${search[@]}")
read -r jq_seconds _ < <(measure jq sh -c "$consumer | jq --compact-output 'select(.customer.id == 7)'")
cmp <(sort "$work/compat.found") <(sort "$work/jq.found")

for _ in {2..10}; do fill; done
read -r large_seconds large_kilobytes < <(measure large "${search[@]}")
matches=$(wc --lines <"$work/compat.found")
large_matches=$(wc --lines <"$work/large.found")

echo "kcat | jq,    $records records: $jq_seconds s"
echo "read --where, $records records: $seconds s, $((kilobytes / 1024)) MB, $matches matches"
echo "read --where, $((10 * records)) records: $large_seconds s, $((large_kilobytes / 1024)) MB, $large_matches matches"
((matches > 0 && large_matches == 10 * matches))
awk "BEGIN { exit !($jq_seconds >= 3 * $seconds && $large_kilobytes <= 1.1 * $kilobytes) }"
