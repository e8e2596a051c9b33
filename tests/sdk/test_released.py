"""Runs the frozen programs of each release with the current packages."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from projects import RELEASE, VERSION, Go, Java, Node, Python
from workspace import HERE, NODE_MODULES, ROOT

PROGRAMS = HERE / "released"
pytestmark = pytest.mark.parametrize("release", sorted(folder.name for folder in PROGRAMS.glob("[0-9]*")))

# The package changes and its version does not, so it must not come from NuGet's shared folder.
DOTNET_PROJECT = f"""<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net10.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
    <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
    <NuGetAudit>false</NuGetAudit>
    <RestoreAdditionalProjectSources>$(COMPAT_PACKAGES)</RestoreAdditionalProjectSources>
    <RestorePackagesPath>obj/packages</RestorePackagesPath>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="Compat.Testing" Version="[{VERSION}]" />
  </ItemGroup>
</Project>
"""


def copy_programs(release: str, folder: Path) -> None:
    shutil.copytree(PROGRAMS / release, folder, dirs_exist_ok=True)
    shutil.copy(PROGRAMS / "application.sh", folder)


def test_python(python: Python, release: str) -> None:
    copy_programs(release, python.folder)
    python.run(*python.pytest, f"program_{release.replace('.', '_')}.py")


def test_typescript(node: Node, release: str) -> None:
    copy_programs(release, node.folder)
    types = ["--typeRoots", str(NODE_MODULES / "@types"), "--types", "node"]
    node.run(NODE_MODULES / ".bin/tsc", "--strict", "--module", "nodenext", "--target", "es2022", *types, "program.ts")
    node.run("node", "program.js")


def test_java(java: Java, release: str) -> None:
    copy_programs(release, java.folder)
    java.run("javac", "-Xlint:all,-path", "-Werror", "ProgramTest.java")
    java.run("java", *java.junit, "ProgramTest", "--fail-if-no-tests")


def test_go(go: Go, release: str) -> None:
    copy_programs(release, go.folder / release)
    assert "--- PASS" in go.run("go", "test", "-v", "-count=1", "-vet=off", f"./{release}")


def test_dotnet(tmp_path: Path, release: str) -> None:
    copy_programs(release, tmp_path)
    shutil.copy(ROOT / "global.json", tmp_path)
    (tmp_path / "program.csproj").write_text(DOTNET_PROJECT)
    variables = os.environ | {"COMPAT_PACKAGES": str(RELEASE)}
    subprocess.run(["dotnet", "run", "--disable-build-servers"], cwd=tmp_path, env=variables, check=True, timeout=600)
