"""The failures that the gate repeats in its summary."""

import subprocess
from pathlib import Path

import pytest
from workspace import ROOT

PASSED = "Passed!  - Failed:     0, Passed:     5, Skipped:     0, Total:     5, Duration: 9 s - A.dll (net10.0)\n"
FAILED = "Failed!  - Failed:     1, Passed:     4, Skipped:     0, Total:     5, Duration: 9 s - A.dll (net10.0)\n"
FAILURE = '  Failed LogTests.Appends(codec: "gzip") [< 1 ms]\n  Error Message:\n   Expected offset 3\n'


def summarize(folder: Path, log: str, name: str = "test", count: str = "count_tests test 1") -> str:
    (folder / f"{name}.log").write_text(log)
    script = f"set -u; output=$0; source .ci/tests.sh; {count} >/dev/null; print_failures"
    return subprocess.check_output(["bash", "-c", script, folder], cwd=ROOT, stdin=subprocess.DEVNULL, text=True)


def test_failed_test_has_its_name_message_and_log(tmp_path: Path) -> None:
    assert summarize(tmp_path, FAILURE + FAILED) == f"\nfrom {tmp_path}/test.log:\n{FAILURE}"


def test_log_of_an_earlier_run_is_left_out(tmp_path: Path) -> None:
    (tmp_path / "earlier.log").write_text(FAILURE + FAILED)
    assert summarize(tmp_path, PASSED) == ""
    assert "earlier.log" not in summarize(tmp_path, FAILURE + FAILED)


def test_aborted_project_names_its_running_test(tmp_path: Path) -> None:
    reason = "The active test run was aborted. Reason: Test host process crashed\n"
    running = "The test running when the crash occurred: \nLogTests.Hangs\n"
    summary = summarize(tmp_path, reason + PASSED + running)
    assert reason in summary
    assert running in summary


def test_failure_of_pytest_is_named(tmp_path: Path) -> None:
    failure = "FAILED tests/sdk/test_java.py::test_spring - assert 1 == 0\n"
    summary = summarize(tmp_path, f"{failure}1 failed in 3.00s\n", name="sdk-java", count="count_sdk_tests java")
    assert summary.endswith(failure)


def test_many_long_failures_are_cut(tmp_path: Path) -> None:
    long_failure = FAILURE + f"{'x' * 1000}\n" * 100
    lines = summarize(tmp_path, long_failure * 25 + FAILED).splitlines()
    assert len(lines) < 150
    assert max(map(len, lines)) == 300
    assert lines[-1] == "The logs have 15 more."


def explore(folder: Path, dotnet: str, command: str) -> str:
    """Runs one lane of `explore` with a script in place of dotnet, and returns the summary."""
    program = folder / "dotnet"
    program.write_text(f"#!/bin/bash\n{dotnet}\n")
    program.chmod(0o755)
    script = f"""set -uo pipefail; output=$0; PATH=$0:$PATH; source .ci/tests.sh; source .ci/explore.sh
        declare -A outcomes=([explore]=ok); fail() {{ status=1; }}
        mkdir "$explore_logs"; touch "$explore_logs"/{{simulation,tests}}.{{counts,replays}}
        {command} >/dev/null; print_exploration"""
    return subprocess.check_output(["bash", "-c", script, folder], cwd=ROOT, stdin=subprocess.DEVNULL, text=True)


def test_exploration_repeats_each_failed_test_with_its_own_seed(tmp_path: Path) -> None:
    other = "  Failed A.B.Other [2 s]\n   To repeat it, run this test with COMPAT_SEEDS=18.\n"
    (tmp_path / "printed").write_text(FAILURE + other + FAILED)
    summary = explore(tmp_path, f"cat {tmp_path}/printed; exit 1", "run_seeded_project log explore/log A/BTests.cs")
    assert summary.splitlines()[-2:] == [
        "dotnet test -c Release tests/log --filter FullyQualifiedName~LogTests.Appends",
        "COMPAT_SEEDS=18 dotnet test -c Release tests/log --filter FullyQualifiedName~A.B.Other",
    ]


def test_exploration_counts_a_project_without_results_as_a_failure(tmp_path: Path) -> None:
    summary = explore(tmp_path, "echo No test matches", "run_seeded_project log explore/log A/BTests.cs")
    assert "failures: 1" in summary
    assert "It was aborted" in summary


def test_exploration_continues_after_a_seed_has_crashed_the_simulation(tmp_path: Path) -> None:
    dotnet = f"""echo $3 >>{tmp_path}/seeds; echo "seed $3: ok; fine; brokers=1,others=off; 1.0 CPU s"
        [ $(wc -l <{tmp_path}/seeds) -gt 1 ] || exit 134
        echo "seed 7: wrong"; echo "in two lines; brokers=1,others=off; 2.0 CPU s"
        echo "replay: again"; echo "2 seeds, 1 failed, 1 s"; exit 1"""
    summary = explore(tmp_path, dotnet, "simulate 1 600")
    first, second = map(int, (tmp_path / "seeds").read_text().split())
    assert second == first + 2
    assert "3 seeds with random faults and 1 broker(s); failures: 1" in summary
    assert "1 seeds that did not finish; failures: 1" in summary
    assert summary.endswith(f"-- --seed {first + 1}\nagain\n")


@pytest.mark.parametrize(("seeds", "is_checked"), [(10, False), (1500, True)])
def test_a_long_exploration_fails_for_a_required_message_that_no_process_has_reached(
    tmp_path: Path, seeds: int, is_checked: bool
) -> None:
    dotnet = f"""seq {seeds} | sed 's/.*/seed &: ok; fine; others=off; 1.0 CPU s/'
        echo "reach $([ -e {tmp_path}/ran ] && echo 0 || echo 2) required A.InOneProcess"; touch {tmp_path}/ran
        echo "reach 0 required A.Missed"; echo "reach 0 listed A.Listed"; echo "reach 3 mark model: a crash"
        echo "{seeds} seeds, 0 failed, 1 s" """
    summary = explore(tmp_path, dotnet, "simulate 1 600; simulate 2 600; check_reach")
    assert "1 of 3 log messages were reached" in summary
    assert summary.endswith("has the counts\n  not reached: A.Missed\n")
    assert ("2 log messages that a long run must reach; failures: 1" in summary) == is_checked
