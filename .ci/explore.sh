# Runs the seeded tests and the simulation with new seeds, side by side, and collects the commands that repeat the failures.
# shellcheck shell=bash

readonly explore_logs="$output/explore"
readonly simulation=tests/simulation/bin/Release/net10.0/Compat.Simulation.dll
# Each mode's share of the time, and its arguments. A seed with random faults takes longest, and has found the most.
readonly simulation_modes=(
    '8 --brokers 3'
    '4 --brokers 3 --flush'
    '4 --brokers 5'
    '2 --brokers 5 --flush'
    '1 --brokers 1 --flush'
    '1 --brokers 1 --power-cuts'
    '1 --brokers 3 --power-cuts'
    '1 --brokers 1 --power-cuts --flush'
    '1 --brokers 3 --power-cuts --flush'
    '1 --brokers 1 --power-cuts --flush-topic'
    '1 --brokers 3 --power-cuts --flush-topic'
    '1 --brokers 1 --power-cuts --flush-all-topics'
    '1 --brokers 3 --power-cuts --flush-all-topics'
    '1 --brokers 3 --false-alarms'
    '1 --brokers 3 --lossless'
    '1 --brokers 1 --torn-transactions'
    '1 --brokers 3 --torn-transactions'
)

# Each lane appends `PASSED FAILED WHAT` to its file of counts, and one command for each failure to its file of replays.
# record LANE PASSED FAILED WHAT
record() { echo "$2 $3 $4" >>"$explore_logs/$1.counts"; }

# simulate SECONDS gives each mode its share, and at least one seed.
simulate() {
    local total=0 mode index=0
    for mode in "${simulation_modes[@]}"; do
        total=$((total + ${mode%% *}))
    done
    for mode in "${simulation_modes[@]}"; do
        index=$((index + 1))
        simulate_mode "$explore_logs/simulation-$index" "$(($1 * ${mode%% *} / total + 1))" "${mode#* }"
    done
}

# simulate_mode LOG SECONDS ARGUMENTS starts the simulation again after a seed that has crashed it or hangs.
simulate_mode() {
    local end=$((SECONDS + $2)) seed=$(((RANDOM << 15 | RANDOM) + 1)) hang_seconds=600 log passes failures remaining
    while remaining=$((end - SECONDS)) && [ "$remaining" -gt 0 ]; do
        log="$1-$seed.log"
        # shellcheck disable=SC2086 # The mode has several arguments.
        timeout "$((remaining + hang_seconds))" dotnet "$simulation" $3 --seed "$seed" --seconds "$remaining" >"$log" 2>&1
        passes=$(grep --count --extended-regexp '^seed [0-9]+: ok;' "$log")
        failures=$(grep --count '^replay: ' "$log")
        sed --quiet 's/^replay: //p' "$log" >>"$explore_logs/simulation.replays"
        grep '^FAILED seed ' "$log" | cut -c 1-300
        record simulation "$passes" "$failures" "seeds of the simulation with $3"
        ! grep --quiet --extended-regexp '^[0-9]+ seeds, [0-9]+ failed' "$log" || return 0

        seed=$((seed + passes + failures))
        echo "FAILED seed $seed: the simulation did not finish; see $log"
        echo "dotnet run -c Release --project tests/simulation -- $3 --seed $seed" >>"$explore_logs/simulation.replays"
        record simulation 0 1 "seeds of the simulation with $3"
        seed=$((seed + 1))
    done
}

# Prints the files of the test classes that take seeds. The other lane runs the simulation's scenarios directly.
seeded_test_files() {
    grep --recursive --files-with-matches --include='*Tests.cs' --extended-regexp 'TestSeeds\.(Run|One|Select)|\.ForAll\(' tests \
        | grep --invert-match --extended-regexp '^tests/(architecture/|cluster/(Simulation|PowerCut)Tests\.cs)' | sort
}

# run_seeded_tests SECONDS runs every project at least once, and repeats them until the time is over.
run_seeded_tests() {
    local end=$((SECONDS + $1)) round=1 files project
    files=$(seeded_test_files)
    while true; do
        for project in $(cut -d / -f 2 <<<"$files" | uniq); do
            if [ "$round" -gt 1 ] && [ "$SECONDS" -ge "$end" ]; then
                return 0
            fi
            run_seeded_project "$project" "explore/$project-$round" "$(grep "^tests/$project/" <<<"$files")"
        done
        round=$((round + 1))
    done
}

# run_seeded_project PROJECT LOG FILES
run_seeded_project() {
    local filter replays passed=0 failed=0 skipped=0 status=0 counted_logs=()
    filter=$(sed --regexp-extended 's|.*/(.*)\.cs$|FullyQualifiedName~.\1.|' <<<"$3" | paste --serial --delimiters='|')
    # A test whose client is missing is skipped here.
    COMPAT_SEEDS=new COMPAT_REQUIRE_CLIENTS='' run_tests "$2" "tests/$1" --filter "($filter)&$without_release_files" >/dev/null || status=1
    count_tests "$2" 1
    replays=$(awk -v project="tests/$1" -f .ci/replays.awk "$output/$2.log")
    if [ "$status" -ne 0 ] && [ -z "$replays" ]; then
        replays="COMPAT_SEEDS=new dotnet test -c Release tests/$1 --filter '$filter' # It was aborted; see $output/$2.log."
        failed=$((failed > 0 ? failed : 1))
    fi
    [ -z "$replays" ] || tee --append "$explore_logs/tests.replays" <<<"$replays"
    record tests "$passed" "$failed" 'runs of the tests in classes with seeds'
}

readonly without_release_files='Needs!=NativeBinary&Needs!=Engine&Needs!=Packages&Needs!=Release'

# explore SECONDS
explore() {
    local lane lanes=()
    rm -rf "$explore_logs"
    mkdir -p "$explore_logs"
    touch "$explore_logs"/{simulation,tests}.{counts,replays}
    in_background simulate "$1"
    lanes+=($!)
    in_background run_seeded_tests "$1"
    lanes+=($!)
    for lane in "${lanes[@]}"; do
        wait "$lane" || fail
    done
    read -r passed failed < <(awk '{ passed += $1; failed += $2 } END { print passed + 0, failed + 0 }' "$explore_logs"/*.counts)
}

# Also after an interruption, with what was found until then.
print_exploration() {
    [ -n "${outcomes[explore]-}" ] && [ -e "$explore_logs/tests.counts" ] || return 0
    echo
    awk '{ count = $1 + $2; failures = $2; $1 = $2 = ""; if (!($0 in all)) order[++rows] = $0; all[$0] += count; failed[$0] += failures }
        END { for (row = 1; row <= rows; row++) printf "%7d%s; failures: %d\n", all[order[row]], substr(order[row], 2), failed[order[row]] }' \
        "$explore_logs"/*.counts
    if [ -s "$explore_logs/simulation.replays" ] || [ -s "$explore_logs/tests.replays" ]; then
        printf '\nThese commands repeat the failures:\n'
        cat "$explore_logs"/*.replays
    fi
}
