"""Installs from a git URL with the usual commands, and uses the result after the sources are deleted."""

import os
import shutil
import subprocess
import sys
import zipfile
from collections.abc import Iterator
from importlib.metadata import Distribution, PathDistribution
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
from projects import RELEASE, VERSION
from workspace import ROOT, Workspace

BUILD_SECONDS = 1200
# Debian supplies hatchling, so pip needs no index.
PIP_INSTALL = ("venv/bin/python", "-m", "pip", "install", "--no-index", "--no-build-isolation", "--no-cache-dir")


@pytest.fixture
def user() -> Iterator[Workspace]:
    with TemporaryDirectory(prefix="compat-source-") as folder:
        workspace = Workspace(Path(folder).resolve())
        workspace.run(sys.executable, "-m", "venv", "--system-site-packages", "--without-pip", "venv")
        yield workspace


@pytest.fixture
def origin(user: Workspace) -> Path:
    """A repository with the checkout's current files, so that uncommitted changes are tested too."""
    repository = user.home / "origin.git"
    git = ["git", f"--git-dir={repository}", f"--work-tree={ROOT}", "-c", "user.name=test", "-c", "user.email=test"]
    user.run("git", "init", "--quiet", "--bare", repository)
    user.run(*git, "add", "--all")
    user.run(*git, "-c", "gc.auto=0", "commit", "--quiet", "--message", "Snapshot")
    return repository


def build(user: Workspace, *command: str | Path) -> None:
    """Runs with the caller's SDK and NuGet settings. A build that asks for a C compiler fails."""
    variables = os.environ | {"CppCompilerAndLinker": "no-c-compiler"}
    subprocess.run(command, cwd=user.folder, env=variables, check=True, timeout=BUILD_SECONDS)


def expect_round_trip(user: Workspace, program: Path) -> None:
    script = 'echo paid | kcat -P -b "$KAFKA_BOOTSTRAP_SERVERS" -t orders && "$0" read orders'
    assert VERSION in user.run(program, "--version")
    assert "paid" in user.run(program, "run", "--", "sh", "-c", script, program)


def declared_metadata(distribution: Distribution) -> dict[str, object]:
    # These two depend on the tool that wrote the wheel.
    ignored = ("metadata_version", "license_file")
    fields = {name: value for name, value in distribution.metadata.json.items() if name not in ignored}
    return {**fields, "entry_points": {(entry.group, entry.name, entry.value) for entry in distribution.entry_points}}


def test_packed_tool_works_without_its_clone(user: Workspace, origin: Path) -> None:
    dotnet = Path(shutil.which("dotnet") or "dotnet").resolve()
    user.variables["DOTNET_ROOT"] = str(dotnet.parent)
    user.run("git", "clone", "--quiet", origin.as_uri(), "clone")

    build(user, dotnet, "pack", "-c", "Release", "clone/src/Server", "-o", "clone/tool", "-nodeReuse:false")
    user.run(dotnet, "tool", "install", "--global", "compat", "--version", VERSION, "--source", "clone/tool")
    shutil.rmtree(user.folder / "clone")
    shutil.rmtree(origin)

    expect_round_trip(user, user.home / ".dotnet/tools/compat")


def test_pip_builds_a_package_like_the_released_one(user: Workspace, origin: Path) -> None:
    # pip deletes its own clone.
    build(user, *PIP_INSTALL, f"git+{origin.as_uri()}#subdirectory=sdk/python")
    shutil.rmtree(origin)

    expect_round_trip(user, user.folder / "venv/bin/compat")
    user.copy(ROOT / "samples/python", "sample")
    assert "2 passed" in user.run("venv/bin/python", "-m", "pytest", "sample")

    [installed] = user.folder.glob("venv/lib/*/site-packages/compat_kafka-*.dist-info")
    [wheel] = RELEASE.glob(f"{installed.stem}-*-manylinux*x86_64.whl")
    with zipfile.ZipFile(wheel) as archive:
        archive.extractall(user.home, [name for name in archive.namelist() if name.startswith(installed.name)])
    released = PathDistribution(user.home / installed.name)
    assert declared_metadata(released) == declared_metadata(PathDistribution(installed))


def test_pip_says_that_the_sdk_is_missing(user: Workspace, origin: Path) -> None:
    output = user.fail(*PIP_INSTALL, f"git+{origin.as_uri()}#subdirectory=sdk/python")
    assert "The .NET SDK is missing: dotnet is not on the PATH" in output


def test_pip_says_that_a_runtime_is_not_enough(user: Workspace) -> None:
    dotnet = Path(shutil.which("dotnet") or "dotnet").resolve()
    shutil.copy(dotnet, user.programs)
    (user.programs / "host").unlink(missing_ok=True)
    shutil.copytree(dotnet.parent / "host", user.programs / "host")
    assert "has no matching version. Install the .NET 10 SDK" in user.fail(*PIP_INSTALL, ROOT / "sdk/python")


def test_pip_refuses_the_project_without_its_repository(user: Workspace) -> None:
    user.copy(ROOT / "sdk/python", "copy")
    assert "builds only inside its repository" in user.fail(*PIP_INSTALL, "./copy")
