# Prints the command that repeats each failed test of a log of `dotnet test`. The variable `project` is its folder.
function finish_failure() {
    if (test != "") {
        printf "%sdotnet test -c Release %s --filter FullyQualifiedName~%s\n", seeds, project, test
    }
    test = ""
}

/^  (Failed|Skipped|Passed) |^(Passed|Failed)! / { finish_failure() }

/^  Failed .* \[.*\]$/ {
    test = $2
    sub(/\(.*/, "", test)
    seeds = ""
}

test != "" && seeds == "" && match($0, /COMPAT_SEEDS=[0-9]+/) { seeds = substr($0, RSTART, RLENGTH) " " }

END { finish_failure() }
