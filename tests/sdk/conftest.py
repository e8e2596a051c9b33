"""The project of each language, installed at its first use."""

from collections.abc import Callable, Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
from projects import Go, Java, Node, Project, Python


def installed(install: Callable[[Path], Project]) -> Iterator[Project]:
    with TemporaryDirectory(prefix="compat-sdk-") as folder:
        yield install(Path(folder).resolve())


@pytest.fixture(scope="module")
def python() -> Iterator[Project]:
    yield from installed(Python)


@pytest.fixture(scope="module")
def node() -> Iterator[Project]:
    yield from installed(Node)


@pytest.fixture(scope="module")
def java() -> Iterator[Project]:
    yield from installed(Java)


@pytest.fixture(scope="module")
def go() -> Iterator[Project]:
    yield from installed(Go)
