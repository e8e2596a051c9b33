"""Builds the program `compat` with the .NET SDK when pip installs this project from source."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

from hatchling.builders.hooks.plugin.interface import BuildHookInterface
from hatchling.metadata.plugin.interface import MetadataHookInterface
from packaging.tags import platform_tags

PROJECT = Path(__file__).resolve().parent
PACKAGE = "compat_kafka"
SDK_REMEDY = "Install the .NET 10 SDK, or install a wheel of a release, which needs no .NET."


def find_repository() -> Path:
    repository = PROJECT.parent.parent
    if not (repository / "src/Server/Server.csproj").is_file():
        sys.exit("compat-kafka builds only inside its repository. Install it from a git URL or from a whole clone.")
    return repository


def find_sdk(repository: Path) -> str:
    dotnet = shutil.which("dotnet")
    if dotnet is None:
        sys.exit(f"The .NET SDK is missing: dotnet is not on the PATH. {SDK_REMEDY}")
    # This fails if dotnet has only a runtime, or no SDK that global.json accepts.
    if subprocess.run([dotnet, "--version"], cwd=repository).returncode != 0:
        sys.exit(f"The .NET SDK is missing: {dotnet} has no matching version. {SDK_REMEDY}")
    return dotnet


def build_program(repository: Path) -> Path:
    output = repository / "artifacts/python"
    # A reused MSBuild node would keep pip's pipe and its temporary clone open.
    options = ["--configuration", "Release", "--output", str(output), "-p:BundleRuntime=true", "-nodeReuse:false"]
    if subprocess.run([find_sdk(repository), "publish", "src/Server", *options], cwd=repository).returncode != 0:
        sys.exit("The .NET SDK could not build compat. Its errors are above.")
    return output / ("compat.exe" if sys.platform == "win32" else "compat")


class VersionHook(MetadataHookInterface):
    def update(self, metadata: dict[str, Any]) -> None:
        properties = ElementTree.parse(find_repository() / "Directory.Build.props")
        parts = [properties.findtext(".//VersionPrefix"), properties.findtext(".//VersionSuffix")]
        metadata["version"] = "-".join(filter(None, parts))


# The type parameters are left out, so that the hook does not depend on one version of hatchling.
class ProgramHook(BuildHookInterface):  # type: ignore[type-arg]
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        repository = find_repository()
        program = build_program(repository)
        if version == "editable":
            shutil.copy(program, PROJECT / PACKAGE)
            return

        for file in (program, repository / "LICENSE", repository / "src/Server/THIRD-PARTY-NOTICES.txt"):
            build_data["force_include"][str(file)] = f"{PACKAGE}/{file.name}"
        build_data["pure_python"] = False
        build_data["tag"] = f"py3-none-{next(iter(platform_tags()))}"
