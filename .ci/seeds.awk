# Counts the seeds in a log of the simulation. It prints `PASSED FAILED WHAT` for each script, and for random faults by the number of brokers.

# The value of a choice in the current line.
function chosen(name, fallback) {
    return match($0, "[ ,]" name "=[^,]+") ? substr($0, RSTART + length(name) + 2, RLENGTH - length(name) - 2) : fallback
}

/^seed [0-9]+: / { is_passed = $3 == "ok;" }

# The message of a failure can have several lines, and the choices follow it.
/others=off; [0-9.]+ CPU s$/ {
    what = "seeds with " chosen("scenario", "random faults and " chosen("brokers", 3) " broker(s)")
    all[what]++
    passed[what] += is_passed
}

END {
    for (what in all) print passed[what], all[what] - passed[what], what
}
