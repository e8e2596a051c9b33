# Runs the seeded tests and the simulation with new seeds, side by side, and collects the commands that repeat the failures.
# shellcheck shell=bash

readonly explore_logs="$output/explore"
readonly simulation=tests/simulation/bin/Release/net10.0/Compat.Simulation.dll
# A shorter run misses the rare messages by chance, so it only reports them.
readonly seeds_for_reach=3000
# One lane begins with the seeded tests, and then joins the simulation.
readonly percent_for_tests=10

# Each lane appends `PASSED FAILED WHAT` to its file of counts, and one command for each failure to its file of replays.
# record LANE PASSED FAILED WHAT
record() { echo "$2 $3 $4" >>"$explore_logs/$1.counts"; }

# simulate LANE SECONDS runs one long process, because its compiled code gets faster. It starts another after a seed that crashes or hangs.
simulate() {
    local end=$((SECONDS + $2)) seed=$(((RANDOM << 15 | RANDOM) + 1)) hang_seconds=600 log remaining
    # `timeout` makes its own process group, which the end of the lane's group would not reach.
    trap 'kill "$!"; exit 143' TERM
    while remaining=$((end - SECONDS)) && [ "$remaining" -gt 0 ]; do
        log="$explore_logs/simulation-$1-$seed.log"
        # With a heap of 4 GiB, a seed that allocates without end fails with a stack trace, and leaves the machine its memory.
        DOTNET_GCHeapHardLimit=100000000 timeout "$((remaining + hang_seconds))" dotnet "$simulation" --seed "$seed" --seconds "$remaining" >"$log" 2>&1 &
        wait "$!"
        sed --quiet 's/^replay: //p' "$log" >>"$explore_logs/simulation.replays"
        grep '^FAILED seed ' "$log" | cut -c 1-300
        awk -f .ci/seeds.awk "$log" >>"$explore_logs/simulation.counts"
        ! grep --quiet --extended-regexp '^[0-9]+ seeds, [0-9]+ failed' "$log" || return 0

        seed=$((seed + $(grep --count --extended-regexp '^seed [0-9]+: ' "$log")))
        echo "FAILED seed $seed: the simulation did not finish; see $log"
        echo "dotnet run -c Release --project tests/simulation -- --seed $seed" >>"$explore_logs/simulation.replays"
        record simulation 0 1 'seeds that did not finish'
        seed=$((seed + 1))
    done
}

# test_and_simulate SECONDS
test_and_simulate() {
    local end=$((SECONDS + $1))
    run_in_new_order tools
    run_in_new_order operations
    run_seeded_tests "$(($1 * percent_for_tests / 100))"
    simulate 2 "$((end - SECONDS))"
}

# Adds up the seeds that have reached each log message. After a long run, a required message without any is a failure.
check_reach() {
    local seeds missed
    seeds=$(awk '{ seeds += $1 + $2 } END { print seeds + 0 }' "$explore_logs/simulation.counts")
    awk '$1 == "reach" { count = $2; $1 = $2 = ""; seeds[substr($0, 3)] += count } END { for (name in seeds) print seeds[name], name }' \
        "$explore_logs"/simulation-*.log | sort --numeric-sort >"$explore_logs/reach"
    missed=$(grep --count '^0 required ' "$explore_logs/reach")
    if [ "$seeds" -ge "$seeds_for_reach" ]; then
        record reach "$(grep --count '^[1-9][0-9]* required ' "$explore_logs/reach")" "$missed" 'log messages that a long run must reach'
    fi
}

# Prints the files of the test classes that take seeds. The simulation's scenarios run directly.
seeded_test_files() {
    grep --recursive --files-with-matches --include='*Tests.cs' --extended-regexp 'TestSeeds\.(Run|One|Select)|\.ForAll\(|Law\.CheckAsync' tests \
        | grep --invert-match --extended-regexp '^tests/(architecture/|cluster/(Simulation|PowerCut|Damage)Tests\.cs)' | sort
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

# run_in_new_order PROJECT runs all its tests, which share one broker, in the order of a new seed.
run_in_new_order() {
    local seed=$((RANDOM << 15 | RANDOM)) passed=0 failed=0 skipped=0 counted_logs=()
    echo "tests/$1 runs in the order of seed $seed"
    if ! COMPAT_SEEDS=$seed COMPAT_REQUIRE_CLIENTS='' run_tests "explore/$1-order" "tests/$1" --filter "$without_release_files" >/dev/null; then
        echo "COMPAT_SEEDS=$seed dotnet test -c Release tests/$1" | tee --append "$explore_logs/tests.replays"
    fi
    count_tests "explore/$1-order" 1
    record tests "$passed" "$failed" 'tests of the tools in a new order'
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

# explore SECONDS
explore() {
    local lane lanes=()
    rm -rf "$explore_logs"
    mkdir -p "$explore_logs"
    touch "$explore_logs"/{simulation,tests}.{counts,replays}
    in_background simulate 1 "$1"
    lanes+=($!)
    in_background test_and_simulate "$1"
    lanes+=($!)
    for lane in "${lanes[@]}"; do
        wait "$lane" || fail
    done
    check_reach
    read -r passed failed < <(awk '{ passed += $1; failed += $2 } END { print passed + 0, failed + 0 }' "$explore_logs"/*.counts)
}

# Also after an interruption, with what was found until then.
print_exploration() {
    [ -n "${outcomes[explore]-}" ] && [ -e "$explore_logs/tests.counts" ] || return 0
    echo
    awk '{ count = $1 + $2; failures = $2; $1 = $2 = ""; if (!($0 in all)) order[++rows] = $0; all[$0] += count; failed[$0] += failures }
        END { for (row = 1; row <= rows; row++) printf "%7d%s; failures: %d\n", all[order[row]], substr(order[row], 2), failed[order[row]] }' \
        "$explore_logs"/*.counts
    if [ -s "$explore_logs/reach" ]; then
        awk -v file="$explore_logs/reach" '$2 != "mark" { all++; reached += $1 > 0 } $1 == 0 && $2 == "required" { missed = missed "\n  not reached: " $3 }
            END { printf "%7d of %d log messages were reached; %s has the counts%s\n", reached, all, file, missed }' "$explore_logs/reach"
    fi
    if [ -s "$explore_logs/simulation.replays" ] || [ -s "$explore_logs/tests.replays" ]; then
        printf '\nThese commands repeat the failures:\n'
        cat "$explore_logs"/*.replays
    fi
}
