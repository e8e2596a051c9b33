#!/usr/bin/env bash
# Runs the load tests of applications against workers with known faults, and measures the sender. It needs Linux and GNU time.
#
#   dotnet build -c Release tests/load/Application
#   tests/load/application.sh PROGRAM [CASE...]
#
# WORKER names another worker program. It gets the arguments of PlantedWorker.cs, and prints "ready" when it has its partitions.
# OUTPUT_RATE lowers the rate of the case output-rate.
set -euo pipefail

readonly program=$1
shift
[ $# -gt 0 ] || set -- keeps-up too-slow rare-commits stuck absent quota silent drops aborts pauses earlier delay rate memory \
    output-drops output-aborts output-behind output-delay output-rate output-memory
runner=$(dirname "$0")/Application/bin/Release/net10.0/Compat.Load.Application
work=$(mktemp --directory)
broker='' worker='' failures=0
trap 'kill -KILL $broker $worker; rm -rf "$work"' EXIT

# wait_for PROCESS FILE TEXT
wait_for() {
    until grep -qs "$3" "$2"; do
        kill -0 "$1" || { cat "$2"; exit 1; }
        sleep 0.2
    done
}

start_worker() {
    "${WORKER:-$runner}" worker "$address" "$name" "$1" >"$work/$name.log" 2>&1 &
    worker=$!
    disown
    wait_for "$worker" "$work/$name.log" '^ready'
}

# expect EXIT_CODE PATTERN COMMAND...
expect() {
    local code=0
    "${@:3}" >"$work/output" 2>&1 || code=$?
    cat "$work/output"
    if [ "$code" != "$1" ] || ! grep -Eq "$2" "$work/output"; then
        echo "UNEXPECTED: $name needs exit code $1 and '$2', and had exit code $code"
        failures=$((failures + 1))
    fi
}

run_case() {
    local send=("$program" send -b "$address" "$name" --file "$work/$name.jsonl")
    local watch=("${send[@]}" --wait-for-group "$name")
    local timed=(/usr/bin/time -f '  peak memory %M kB, processor %U + %S s' "${send[@]}")
    local outputs=("${timed[@]}" --wait-for-output "$name-out")
    local scenario=("$runner" --bootstrap-server "$address" --scenario application --input "$work/$name.jsonl" --output "$name-out"
        --report-folder "$work/reports" --timeout 5 --rate 50 --duration 5)
    case $name in
    keeps-up) start_worker 10ms; expect 0 'did not grow' "${watch[@]}" --rate 50 --duration 30s ;;
    too-slow) start_worker 10ms; expect 1 'grew;' "${watch[@]}" --rate 300 --duration 30s; tail -n 1 "$work/$name.log" ;;
    rare-commits) start_worker fast; expect 0 'did not grow' "${watch[@]}" --rate 500 --duration 30s ;;
    stuck) start_worker stuck; expect 1 'remains in partition 1\.' "${watch[@]}" --rate 50 --duration 20s --max-catch-up 10s ;;
    absent) expect 1 'Nothing was sent' "${watch[@]}" --count 1 ;;
    quota)
        "$program" configs --bootstrap-server "$address" --alter --entity-type clients --entity-name slow --add-config producer_byte_rate=20000
        start_worker fast
        expect 1 'sender was the limit' "${watch[@]}" --rate 500 --duration 15s --command-property client.id=slow
        ;;
    silent | aborts) start_worker "$name"; expect 1 ' 0 received' "${scenario[@]}" ;;
    drops) start_worker drops; expect 1 ' 2 missing' "${scenario[@]}" ;;
    pauses) start_worker pauses; expect 1 'above --max-p99' "${scenario[@]}" --duration 30 --max-p99 1000 ;;
    earlier)
        start_worker fast
        expect 0 ' 251 received' "${scenario[@]}"
        kill -STOP "$worker"
        expect 1 ' 0 received' "${scenario[@]}"
        ;;
    delay) start_worker 50ms; expect 0 'p50 5[0-9][. ]' "${scenario[@]}" --rate 10 --duration 10 ;;
    rate) expect 0 'Sent 1000000 ' "${timed[@]}" --rate 100000 --duration 10s ;;
    memory) for count in 1000000 10000000; do expect 0 "Sent $count " "${timed[@]}" --count "$count"; done ;;
    output-drops) start_worker drops; expect 1 ' 3 missing' "${outputs[@]}" --rate 100 --count 300 --max-catch-up 5s ;;
    output-aborts) start_worker aborts; expect 1 ' 0 received' "${outputs[@]}" --rate 20 --count 60 --max-catch-up 5s ;;
    output-behind) start_worker 10ms; expect 1 'max-p99 allows' "${outputs[@]}" --rate 150 --duration 5s --max-p99 1s ;;
    output-delay) start_worker 50ms; expect 0 'p50 5[0-9][. ]' "${outputs[@]}" --rate 10 --duration 10s ;;
    output-rate) start_worker fast; expect 0 ' 0 missing' "${outputs[@]}" --rate "${OUTPUT_RATE:-50000}" --duration 10s --max-p99 1s ;;
    output-memory)
        # Both counts exceed the number of tracked inputs. The pattern accepts less than 200 MB.
        for count in 5000000 10000000; do
            expect 1 'peak memory 1?[0-9]{5} kB' "${outputs[@]}" --count "$count" --max-catch-up 1s
            grep -q " $count missing" "$work/output" || failures=$((failures + 1))
        done
        ;;
    *) echo "There is no case $name." >&2; exit 2 ;;
    esac
}

"$program" --port 0 --override "log.dirs=$work/data" --override schema.registry.listeners= >"$work/broker.log" 2>&1 &
broker=$!
disown
wait_for "$broker" "$work/broker.log" ' is ready on '
address=$(grep ' is ready on ' "$work/broker.log" | grep -Eo '(localhost|127\.0\.0\.1):[0-9]+' | head -n 1)

for name in "$@"; do
    echo "== $name"
    # The value has 200 bytes.
    printf '{"key":"customer-{key}","value":{"id":"{id}","number":{number},"note":"%0146d"}}\n' 0 >"$work/$name.jsonl"
    for topic in "$name" "$name-out"; do
        "$program" topics --bootstrap-server "$address" --create --topic "$topic" --partitions 3 >/dev/null
    done
    run_case
    [ -z "$worker" ] || kill -KILL "$worker"
    worker=''
done

echo "$failures unexpected result(s)"
[ "$failures" = 0 ]
