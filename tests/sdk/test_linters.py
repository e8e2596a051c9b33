"""The linters and type checkers of the wrappers, their samples and tests, and the workflows."""

import os
import re
import subprocess
import sys
from pathlib import Path

from workspace import HERE, JUNIT, NODE_MODULES, QUICK_JVM, ROOT, SPRING, conda_tool

PYTHON = ["sdk/python", "samples/python", *HERE.glob("*.py"), "tests/sdk/python", *ROOT.glob("scripts/*.py")]
PYTHON += ROOT.glob("tests/security/Iam/*.py")


def run(*command: object, folder: Path = ROOT) -> str:
    variables = os.environ | {"JAVA_TOOL_OPTIONS": QUICK_JVM}
    result = subprocess.run(
        [str(word) for word in command], cwd=folder, env=variables, stdout=subprocess.PIPE, text=True, timeout=600
    )
    print(result.stdout)
    assert result.returncode == 0
    return result.stdout


def folders(language: str) -> list[Path]:
    return [ROOT / "sdk" / language, ROOT / "samples" / language, HERE / language]


def test_ruff() -> None:
    options = ["--no-cache", "--config", "sdk/python/ruff.toml"]
    run(conda_tool("ruff"), "check", *options, *PYTHON)
    run(conda_tool("ruff"), "format", "--diff", *options, *PYTHON)


def test_mypy() -> None:
    options = ["--config-file", "sdk/python/mypy.ini", "--cache-dir", os.devnull]
    run(sys.executable, "-m", "mypy", *options, *PYTHON)


def test_eslint() -> None:
    run(NODE_MODULES / ".bin/eslint", "--config", HERE / "eslint.config.mjs", *folders("node"))


def test_typescript() -> None:
    run(NODE_MODULES / ".bin/tsc", "--project", HERE)


def test_checkstyle() -> None:
    run("checkstyle", "-c", "sdk/java/checkstyle.xml", *folders("java"), "samples/spring/src")


def test_javac(tmp_path: Path) -> None:
    sources = [source for folder in folders("java") for source in folder.rglob("*.java")]
    checks = ["-Xlint:all,-path", "-Xdoclint:all,-missing", "-Werror"]
    run("javac", *checks, "-encoding", "UTF-8", "-cp", f"{JUNIT}:{SPRING}", "-d", tmp_path, *sources)


def test_gofmt() -> None:
    assert run("gofmt", "-d", *folders("go")) == ""


def test_go_vet() -> None:
    run("go", "vet", folder=ROOT / "sdk/go")


def test_actionlint() -> None:
    run(conda_tool("actionlint"), *ROOT.glob(".github/workflows/*.y*ml"))


def test_actionlint_accepts_the_workflows_of_the_manual(tmp_path: Path) -> None:
    github, _ = (ROOT / "docs/guides/CI.md").read_text().split("## GitLab CI")
    workflows = re.findall(r"(?s)```yaml\n(.*?)```", github)
    assert workflows
    for number, workflow in enumerate(workflows):
        (tmp_path / f"{number}.yml").write_text(workflow)
    run(conda_tool("actionlint"), *tmp_path.iterdir())
