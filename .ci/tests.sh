# Runs test suites and adds up their results.
# shellcheck shell=bash

passed=0 failed=0 skipped=0
# A command that `run_tests` puts before `dotnet test`.
test_wrapper=()
# The process ids of the suites that run in the background, by the name of their log.
declare -A runs=()
# The logs that this run has counted. The folder can also have those of earlier runs.
counted_logs=()
# tests/Directory.Build.props ends a project that hangs. The gate also keeps a dump of its threads beside the logs.
readonly hang_dump=(-p:VSTestBlameHangDumpType=mini --results-directory "$PWD/$output/dumps")
readonly without_release_files='Needs!=NativeBinary&Needs!=Engine&Needs!=Kubernetes&Needs!=Packages&Needs!=Release'

# run_tests LOG [ARGUMENTS]. Everything is built already. Building again would disturb the release, and would make the test projects
# wait for each other.
run_tests() {
    local log="$output/$1.log"
    shift
    VSTestNoBuild=true "${test_wrapper[@]}" dotnet test -c Release --no-restore "${hang_dump[@]}" "$@" 2>&1 | tee "$log" \
        | grep --line-buffered --invert-match --extended-regexp '^ *$| -> |^Test run for|^A total of|^Starting test|^VSTest version|All tests finished running'
    return "${PIPESTATUS[0]}"
}

# count_tests LOG ASSEMBLIES adds a log's results to the totals. Each assembly has one line:
# `Passed!  - Failed: 0, Passed: 1, Skipped: 0, Total: 1, Duration: ... - Name.dll (net10.0)`.
count_tests() {
    local counts
    counted_logs+=("$output/$1.log")
    read -r -a counts < <(sed --quiet --regexp-extended \
        's/^(Passed|Failed|Skipped)! +- Failed: *([0-9]+), Passed: *([0-9]+), Skipped: *([0-9]+),.*/\2 \3 \4/p' "$output/$1.log" \
        | awk '{ failed += $1; passed += $2; skipped += $3 } END { print failed + 0, passed + 0, skipped + 0, NR }')
    failed=$((failed + counts[0])) passed=$((passed + counts[1])) skipped=$((skipped + counts[2]))
    # An aborted project also prints "Passed!", for the tests that had finished.
    failed=$((failed + $(grep --count --fixed-strings 'The active test run was aborted' "$output/$1.log")))
    if [ "${counts[3]}" -ne "$2" ]; then
        printf '%s: only %d of %d test assemblies reported a result\n' "$1" "${counts[3]}" "$2"
        fail
    fi
}

# start_tests LOG PROJECT [ARGUMENTS] runs one project in the background, until `await_tests`.
start_tests() {
    in_background run_tests "$@"
    runs[$1]=$!
}

# Starts the tests with one value of the trait Needs, in each project that has some.
start_tests_that_need() {
    local project
    # shellcheck disable=SC2013 # The projects' folders have no spaces.
    for project in $(grep --recursive --files-with-matches --include='*.cs' --fixed-strings "Trait(\"Needs\", \"$1\")" tests | cut -d / -f 2 | sort --unique); do
        start_tests "test-$project-$1" "tests/$project" --filter "Needs=$1${without_weekly_tests-}"
    done
}

await_tests() {
    local log
    for log in "${!runs[@]}"; do
        wait "${runs[$log]}" || fail
        count_tests "$log" 1
    done
    runs=()
}

# run_pytest NAME... runs each tests/sdk/test_NAME.py with Debian's Python.
run_pytest() {
    local name log result=0
    for name in "$@"; do
        log="$output/sdk-$name.log"
        if ! /usr/bin/python3 -B -m pytest --quiet --color=no "tests/sdk/test_$name.py" >"$log" 2>&1; then
            tail -n 200 "$log"
            result=1
        fi
    done
    return "$result"
}

# run_sdk_tests LIST... runs the lists concurrently, and the names within a list one after another.
run_sdk_tests() {
    local list name job started=()
    for list in "$@"; do
        # shellcheck disable=SC2086 # The list has several names.
        in_background run_pytest $list
        started+=($!)
    done
    for job in "${started[@]}"; do
        wait "$job" || fail
    done
    # shellcheck disable=SC2048 # The lists have several names.
    for name in $*; do
        count_sdk_tests "$name"
    done
}

# count_sdk_tests NAME adds the last line of its log to the totals: `1 failed, 2 passed, 1 error in 3.00s`.
count_sdk_tests() {
    local summary count outcome
    counted_logs+=("$output/sdk-$1.log")
    summary=$(tail -n 1 "$output/sdk-$1.log")
    printf 'tests/sdk, %s: %s\n' "$1" "$summary"
    while read -r count outcome _; do
        case $outcome in
            passed) passed=$((passed + count)) ;;
            skipped) skipped=$((skipped + count)) ;;
            failed | error | errors) failed=$((failed + count)) ;;
        esac
    done < <(grep --only-matching --extended-regexp '[0-9]+ [a-z]+' <<<"$summary")
}

# A CI service may keep only the end of the output, so the summary repeats the failures.
print_failures() {
    if [ "$failed" -eq 0 ] || [ ${#counted_logs[@]} -eq 0 ]; then
        return 0
    fi
    awk -f .ci/failures.awk "${counted_logs[@]}"
}
