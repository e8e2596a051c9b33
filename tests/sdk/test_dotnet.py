"""Installs Compat.Testing beside old and new libraries, with each test framework, and in a single-file program."""

import os
import re
import shutil
import subprocess
from pathlib import Path
from xml.etree import ElementTree

from projects import RELEASE, VERSION
from workspace import HERE, ROOT

PINNED = {
    package.attrib["Include"]: package.attrib["Version"]
    for package in ElementTree.parse(ROOT / "Directory.Packages.props").iter("PackageVersion")
}
# The lowest and the newest version that an application pins.
LIBRARIES = {
    "Microsoft.Extensions.Logging.Abstractions": ("8.0.0", "11.0.0"),
    "System.Security.Cryptography.Pkcs": ("8.0.1", "11.0.0"),
    "System.IO.Hashing": ("6.0.0", "11.0.0"),
    "YamlDotNet": ("11.2.1", "18.1.0"),
    "ZstdSharp.Port": ("0.7.2", "0.8.8"),
    "Snappier": ("1.3.1", "1.3.2"),
}
LOWEST = {name: lowest for name, (lowest, _) in LIBRARIES.items()}
NEWEST = {name: newest for name, (_, newest) in LIBRARIES.items()}
WARNING = r"compat: warning: .*misspelt"
NET_10 = "<TargetFramework>net10.0</TargetFramework>"
NET_8 = """<TargetFramework>net8.0</TargetFramework>
    <SelfContained>true</SelfContained>
    <UseAppHost>true</UseAppHost>
    <RuntimeIdentifier>$(NETCoreSdkPortableRuntimeIdentifier)</RuntimeIdentifier>
    <DisableTransitiveFrameworkReferenceDownloads>true</DisableTransitiveFrameworkReferenceDownloads>"""
SINGLE_FILE = """<PublishSingleFile>true</PublishSingleFile>
    <SelfContained>false</SelfContained>
    <DisableTransitiveFrameworkReferenceDownloads>true</DisableTransitiveFrameworkReferenceDownloads>"""
# The package changes and its version does not, so it must not come from NuGet's shared folder.
PROJECT = """<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    {framework}
    <OutputType>Exe</OutputType>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
    <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
    <RunAnalyzers>false</RunAnalyzers>
    <NuGetAudit>false</NuGetAudit>
    <RestoreAdditionalProjectSources>$(COMPAT_PACKAGES)</RestoreAdditionalProjectSources>
    <RestorePackagesPath>../dotnet-packages</RestorePackagesPath>
  </PropertyGroup>
  <ItemGroup>
    {references}
    {items}
    <None Update="seed/*" CopyToOutputDirectory="PreserveNewest" />
  </ItemGroup>
</Project>
"""


def pinned(*names: str) -> dict[str, str]:
    return {name: PINNED[name] for name in names}


def write_project(folder: Path, framework: str, packages: dict[str, str]) -> None:
    shutil.copytree(HERE / "dotnet", folder, dirs_exist_ok=True)
    first_test = re.findall(r"(?s)```csharp\n(.*?)```", (ROOT / "docs/guides/TESTING.md").read_text())[0]
    (folder / "Guide.cs").write_text(first_test.replace("public class", "namespace Orders.Api.Tests;\npublic class"))
    attribute = "NUnit.Framework.TestAttribute" if "NUnit" in packages else "Xunit.FactAttribute"
    alias = f'<Using Include="{attribute}" Alias="FactAttribute" />'
    write_project_file(folder, framework, packages | pinned("Confluent.Kafka"), alias)


def write_project_file(folder: Path, framework: str, packages: dict[str, str], items: str = "") -> None:
    shutil.copy(ROOT / "global.json", folder)
    shutil.copy(ROOT / "tests/Librdkafka.targets", folder / "Directory.Build.targets")
    versions = packages | {"Compat.Testing": VERSION}
    references = "".join(f'<PackageReference Include="{name}" Version="[{versions[name]}]" />' for name in versions)
    project = PROJECT.format(framework=framework, references=references, items=items)
    (folder / "tests.csproj").write_text(project)


def dotnet(folder: Path, *arguments: str) -> str:
    variables = os.environ | {"COMPAT_PACKAGES": str(RELEASE), "MSBUILDDISABLENODEREUSE": "1"}
    result = subprocess.run(
        ["dotnet", *arguments], cwd=folder, env=variables, capture_output=True, text=True, check=False, timeout=600
    )
    output = result.stdout + result.stderr
    assert result.returncode == 0, output
    return output


def test_lowest_libraries_on_net_8_with_xunit_v3(tmp_path: Path) -> None:
    of_net_8 = {"System.IO.Pipelines": "8.0.0", "System.Formats.Asn1": "8.0.1", "Microsoft.Bcl.Cryptography": "8.0.0"}
    write_project(tmp_path, NET_8, LOWEST | of_net_8 | pinned("xunit.v3"))
    output = dotnet(tmp_path, "run")
    assert "Total: 7, Errors: 0, Failed: 0" in output
    assert re.search(WARNING, output), output


def test_lowest_libraries_on_net_10_with_xunit_v2(tmp_path: Path) -> None:
    runner = pinned("Microsoft.NET.Test.Sdk", "xunit.runner.visualstudio")
    write_project(tmp_path, NET_10, LOWEST | runner | {"xunit": "2.9.3"})
    output = dotnet(tmp_path, "test", "--logger", "console;verbosity=normal")
    assert re.search(r"Passed: +8", output), output
    assert re.search(WARNING, output), output


def test_newest_libraries_with_nunit(tmp_path: Path) -> None:
    runner = pinned("Microsoft.NET.Test.Sdk") | {"NUnit3TestAdapter": "5.2.0"}
    write_project(tmp_path, NET_10, NEWEST | runner | {"NUnit": "4.4.0"})
    output = dotnet(tmp_path, "test", "--logger", "console;verbosity=normal")
    assert re.search(r"Passed: +8", output), output
    assert re.search(WARNING, output), output


def test_the_host_process_stays_unchanged_also_as_a_single_file(tmp_path: Path) -> None:
    shutil.copytree(HERE / "dotnet-host", tmp_path, dirs_exist_ok=True)
    write_project_file(tmp_path, NET_10 + SINGLE_FILE, pinned("xunit.v3.assert"))
    dotnet(tmp_path, "publish", "--property:OutDir=bin/files/", "--output", "bin/single")
    assert not list(tmp_path.glob("bin/single/*.dll"))

    dotnet(tmp_path, "bin/files/tests.dll")
    subprocess.run([tmp_path / "bin/single/tests"], check=True, timeout=600)
