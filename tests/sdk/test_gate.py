"""The failures that the gate repeats in its summary."""

import subprocess
from pathlib import Path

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
