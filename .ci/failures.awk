# Prints the failed tests of logs of `dotnet test` and pytest, each with the start of its message.
BEGIN {
    most_failures = 10
    lines_of_each = 12
    longest_line = 300
}

function start_failure(lines) {
    failures++
    if (failures > most_failures) {
        remaining = 0
        return
    }
    printf "\nfrom %s:\n", FILENAME
    remaining = lines
}

FNR == 1 || /^(Passed|Failed)! |^\[xUnit\.net |^This test may, or may not/ { remaining = 0 }
/^  Failed .* \[.*\]$|^The tests? running when the crash occurred/ { start_failure(lines_of_each) }
/^(FAILED|ERROR) [^ ]*\.py|^The active test run was aborted/ { start_failure(1) }

remaining > 0 && NF > 0 {
    print substr($0, 1, longest_line)
    remaining--
}

END {
    if (failures > most_failures) {
        printf "\nThe logs have %d more.\n", failures - most_failures
    }
}
