#!/usr/bin/env bash
# Measures median latencies on Linux: without flushes, with a flush before each response, and with flushes that strace delays by 5 ms.
#
#   tests/load/flushes.sh PROGRAM [BASELINE]
#
# It needs jq and strace. COMPAT_LOAD names a built compat-load; without it, the script builds one.
set -euo pipefail
# shellcheck source=tests/load/slow-disk.sh
source "$(dirname "$0")/slow-disk.sh"

: "${1:?usage: flushes.sh PROGRAM [BASELINE]}"
load=${COMPAT_LOAD:-$(dirname "$0")/bin/Release/net10.0/compat-load}
[ -n "${COMPAT_LOAD:-}" ] || dotnet build -c Release "$(dirname "$0")/Load.csproj" >&2

work=$(mktemp --directory)
broker=
trap '[ -z "$broker" ] || kill -KILL "$broker"; rm -rf "$work"' EXIT

# start PROGRAM MODE starts a broker on an empty data directory, and waits for its start-up line.
start() {
    local command=("$1" --override listeners=PLAINTEXT://127.0.0.1:0 --override "log.dirs=$work/data" --override schema.registry.listeners=)
    # A baseline may have another default.
    local messages=1
    [ "$2" != no-flush ] || messages=9223372036854775807
    command+=(--override "log.flush.interval.messages=$messages")
    [ "$2" != slow ] || command=("${slow_disk[@]}" "${command[@]}")
    rm -rf "$work/data"
    exec {log}< <(exec "${command[@]}")
    broker=$!
    address=$(grep --max-count=1 --only-matching --perl-regexp 'is ready on .*?\K127.0.0.1:[0-9]+' <&"$log")
}

stop() {
    kill -KILL "$broker"
    cat <&"$log" >/dev/null
    broker=
}

median() {
    "$load" "$@" --warmup 1 --seconds 1 --json --target "broker=$address" 2>"$work/errors" | jq --exit-status '.steps[0].latencyMs.p50' && return
    cat "$work/errors" >&2
    return 1
}

echo '| program | mode | round trip, ms | 1 partition, ms | 50 partitions, ms | ratio | transaction, ms |'
echo '|---|---|---|---|---|---|---|'
for mode in no-flush default slow; do
    for program; do
        start "$program" "$mode"
        roundtrip=$(median roundtrip)
        one=$(median frames --partitions 1 --together 1)
        fifty=$(median frames --partitions 50 --together 50)
        commit=$(median commit)
        stop
        LC_ALL=C printf '| %s | %s | %.2f | %.1f | %.1f | %.1f | %.1f |\n' "$program" "$mode" "$roundtrip" "$one" "$fifty" "$(jq --null-input "$fifty / $one")" "$commit"
    done
done
