"""Uses the released packages as a developer without .NET would."""

import json
import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import pytest
from projects import RELEASE, VERSION, Go, Java, Node, Project, Python
from workspace import HERE, JUNIT, NODE_MODULES, Workspace, conda_tool, expect_no_process

SCENARIOS = [line.split()[0] for line in (HERE / "scenarios.txt").read_text().splitlines()]


@pytest.fixture(params=["python", "node", "java", "go"])
def project(request: Any) -> Any:
    return request.getfixturevalue(request.param)


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_scenario_passes(project: Project, scenario: str) -> None:
    passed = [name.replace("_", "").lower() for name in re.findall(project.passed, project.scenario_output)]
    if scenario.replace("_", "") not in passed:
        pytest.fail(project.scenario_output, pytrace=False)


def test_failed_test_shows_the_requests_of_its_clients(project: Project) -> None:
    output = project.fail(
        *project.failing, BEFORE_FAILURE='echo paid | kcat -b "$0" -P -t orders -X client.id=checkout'
    )
    assert "on purpose" in output
    assert any("Produce" in line and "checkout" in line for line in output.splitlines())


def test_breakpoint_uses_up_no_wait(project: Project) -> None:
    variables = project.variables | {"BREAKPOINT": "1"}
    with subprocess.Popen(project.stopped, cwd=project.folder, env=variables, stdout=subprocess.PIPE) as test:
        assert test.stdout is not None
        servers = test.stdout.readline().decode().strip()
        # The stop begins during the wait, and outlasts it. The server keeps running.
        time.sleep(0.3)
        test.send_signal(signal.SIGSTOP)
        try:
            time.sleep(4)
            subprocess.run(["kcat", "-b", servers, "-P", "-t", "orders"], input=b"paid", check=True, timeout=60)
        finally:
            test.send_signal(signal.SIGCONT)
        assert test.wait(60) == 0


def test_running_sarama_consumer_gets_the_first_record_after_each_reset(go: Go) -> None:
    resets = os.environ.get("COMPAT_RESETS", "6")
    go.run("go", "test", "-count=1", "-vet=off", "-ldflags=-s -w", "./resets", COMPAT_RESETS=resets, **go.with_sarama)


def test_server_ends_when_the_test_process_is_killed(project: Project) -> None:
    code, _ = project.attempt(*project.failing, BEFORE_FAILURE="kill -9 $PPID")
    assert code == -signal.SIGKILL
    expect_no_process(project.folder)


@pytest.mark.parametrize(
    ("script", "message"),
    [
        pytest.param(None, "annot run", id="missing"),
        pytest.param("exit 2", "did not start a test server", id="older"),
        pytest.param("""echo '{"protocol":99}'; exec cat""", "uses protocol 99, but this package needs 1", id="newer"),
    ],
)
def test_wrong_binary_is_reported_with_the_remedy(
    project: Project, tmp_path: Path, script: str | None, message: str
) -> None:
    binary = tmp_path / "compat"
    if script:
        binary.write_text(f"#!/bin/sh\n{script}\n")
        binary.chmod(0o755)
    output = project.fail(*project.failing, BEFORE_FAILURE="true", COMPAT_BINARY=str(binary))
    assert re.search(f"{message}.*COMPAT_BINARY", output)


def test_python_sample_passes_with_confluent_kafka_on_two_workers(python: Python) -> None:
    assert "3 passed" in python.run(*python.pytest, "-n", "2", "sample")


def test_python_features_pass_and_show_a_warning(python: Python) -> None:
    output = python.run(*python.pytest, "-W", "error", "features.py")
    assert re.search("test_missing_topic\n.*CompatWarning: .*no topic unused", output)


def test_python_setting_turns_all_warnings_into_failures(python: Python) -> None:
    setting = "kafka_warnings_as_errors=true"
    assert "no topic unused" in python.fail(*python.pytest, "-o", setting, "features.py::test_missing_topic")


def test_uvx_runs_a_broker_and_a_tool(python: Python) -> None:
    uvx = [
        conda_tool("uvx"),
        "--offline",
        "--python",
        sys.executable,
        "--no-index",
        "--find-links",
        str(RELEASE),
        "compat-kafka",
    ]
    assert VERSION in python.run(*uvx, "--version")
    assert "paid" in python.run(
        *uvx, "run", "--", "sh", "-c", "compat send orders paid >/dev/null && compat read orders"
    )


def test_node_sample_passes_with_kafkajs(node: Node) -> None:
    assert "pass 3" in node.run("npm", "--prefix", "sample", "test")


def test_node_features_pass(node: Node) -> None:
    assert "pass 19" in node.run("node", "features.mjs")


def test_strict_typescript_compiles_and_passes(node: Node) -> None:
    types = ["--typeRoots", str(NODE_MODULES / "@types"), "--types", "node"]
    node.run(NODE_MODULES / ".bin/tsc", "--strict", "--module", "nodenext", "--target", "es2022", *types, "typed.ts")
    assert "pass 1" in node.run("node", "typed.js")


@pytest.mark.parametrize("library", ["msw", "nock"])
def test_node_works_while_a_mock_blocks_http(node: Node, library: str) -> None:
    assert "paid" in node.run("node", "blocked-http.js", library, NODE_PATH=str(NODE_MODULES))


def test_jest_passes_and_exits(node: Node) -> None:
    options = ["--detectOpenHandles", "--cacheDirectory", str(node.home / "jest")]
    output = node.run(NODE_MODULES / ".bin/jest", *options, "jest.spec")
    assert "2 passed" in output
    assert "open handle" not in output


def test_vitest_passes_and_exits(node: Node) -> None:
    output = node.run(NODE_MODULES / ".bin/vitest", "run", "--globals", "vitest.spec")
    assert "2 passed" in output


@pytest.mark.parametrize(
    ("language", "launcher"), [("python", "venv/bin/compat"), ("node", "node_modules/.bin/compat")]
)
def test_killed_launcher_leaves_no_process(request: Any, language: str, launcher: str) -> None:
    project = request.getfixturevalue(language)
    command = "kill -9 $0; exec sleep 100"
    code, _ = project.attempt("sh", "-c", 'exec "$0" run -- sh -c "$1" $$', launcher, command)
    assert code == -signal.SIGKILL
    expect_no_process(project.folder)


def test_npx_runs_a_broker_and_a_tool_and_returns_the_exit_code(node: Node) -> None:
    script = "compat send orders paid >/dev/null && compat read orders && exit 7"
    code, output = node.attempt("npx", "compat-kafka", "run", "--", "sh", "-c", script)
    assert code == 7
    assert "paid" in output


def test_node_command_forwards_sigterm(node: Node) -> None:
    command = ["node_modules/.bin/compat", "test-server"]
    with subprocess.Popen(
        command, cwd=node.folder, env=node.variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as process:
        assert process.stdout is not None
        assert json.loads(process.stdout.readline())["version"] == VERSION
        process.terminate()
        assert process.wait(30) == 0


def test_node_names_a_missing_or_mismatched_platform_package(node: Node, tmp_path: Path) -> None:
    other = Workspace(tmp_path)
    other.copy(node.folder / "node_modules/compat-kafka")
    assert "compat-kafka-linux-x64 is not installed" in other.fail("node", "lib/cli.js")

    package = other.folder / "node_modules/compat-kafka-linux-x64"
    package.mkdir(parents=True)
    (package / "package.json").write_text('{"version":"0.0.1"}')
    assert f"has version 0.0.1, but compat-kafka has {VERSION}" in other.fail("node", "lib/cli.js")


def test_java_sample_passes_with_one_maven_dependency(java: Java) -> None:
    offline = [
        "--offline",
        "-Daether.offline.protocols=file",
        "--settings",
        "settings.xml",
        "--global-settings",
        "settings.xml",
    ]
    surefire = max(Path("/usr/share/maven-repo/org/apache/maven/surefire/surefire-junit-platform").glob("[0-9]*")).name
    properties = [f"-Dcompat.repository={(RELEASE / 'maven').as_uri()}", f"-Dsurefire.version={surefire}"]
    output = java.run(
        "mvn", "--batch-mode", "--no-transfer-progress", *offline, *properties, "--file", "sample", "test", CLASSPATH=""
    )
    assert "Tests run: 1, Failures: 0, Errors: 0, Skipped: 0" in output


def test_java_sets_the_addresses_for_spring_before_the_test_instance_exists(java: Java) -> None:
    assert " 2 tests successful" in java.run("java", *java.junit, "scenarios.SharedTest")


def test_java_scenarios_pass_on_junit_6_without_a_warning(java: Java) -> None:
    junit = Path(conda_tool("junit5")).parent.parent / "libexec/junit5/junit-platform-console-standalone.jar"
    classes = ["-c", "scenarios.ScenariosTest", "-c", "scenarios.SharedTest"]
    output = java.run("java", "-jar", junit, "execute", "-cp", f".:{java.jar}:{java.platform_jar}", *classes)
    assert f" {len(SCENARIOS) + 2} tests successful" in output
    assert "WARNING" not in output


def test_java_names_a_missing_or_mismatched_platform_jar(java: Java, tmp_path: Path) -> None:
    class_path = f".:{java.jar}:{tmp_path}:{JUNIT}"
    assert "compat-kafka-linux-x64 is not on the class path" in java.fail(*java.failing, CLASSPATH=class_path)

    folder = tmp_path / "compat-kafka/linux-x64"
    folder.mkdir(parents=True)
    (folder / "binary.properties").write_text("version=0.0.1")
    assert f"has version 0.0.1, but compat-kafka has {VERSION}" in java.fail(*java.failing, CLASSPATH=class_path)


def test_go_sample_passes_with_sarama(go: Go) -> None:
    assert "--- PASS" in go.run("go", "test", "-v", "-vet=off", "./sample", **go.with_sarama)


def test_go_replaces_a_server_that_has_exited(go: Go) -> None:
    assert "--- PASS" in go.run("./scenarios.test", "-test.v", "-test.run=^TestServerStartsAgain$", KILL_SERVER="1")


def test_go_features_pass_and_show_a_warning(go: Go) -> None:
    output = go.run("./scenarios.test", "-test.run=^TestFeature", FEATURES="1")
    assert re.search("TestFeatureMissingTopic: Kafka warning: .*no topic unused", output)
