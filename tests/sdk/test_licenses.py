"""Every file that a release publishes has the licence's text."""

import tarfile
from pathlib import Path
from zipfile import ZipFile

import pytest
from projects import RELEASE, VERSION
from workspace import ROOT


def licenses_in(package: Path) -> list[bytes]:
    if package.suffix in (".gz", ".tgz"):
        with tarfile.open(package) as tar:
            files = (tar.extractfile(entry) for entry in tar if Path(entry.name).name == "LICENSE")
            return [file.read() for file in files if file]
    with ZipFile(package) as archive:
        return [archive.read(name) for name in archive.namelist() if Path(name).name == "LICENSE"]


@pytest.mark.parametrize("pattern", ["*.nupkg", "*.whl", "*.tgz", "*.tar.gz", "maven/**/*.jar", "go/**/*.zip"])
def test_package_has_the_text(pattern: str) -> None:
    text = (ROOT / "LICENSE").read_bytes()
    # The folder can still have the files of an earlier version.
    packages = [package for package in RELEASE.glob(pattern) if VERSION.split("-")[0] in package.name]
    assert b"END OF TERMS AND CONDITIONS" in text
    assert packages
    assert [package.name for package in packages if text not in licenses_in(package)] == []
