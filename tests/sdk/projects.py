"""One project per language. Each installs the released package offline."""

import os
import subprocess
import sys
from collections.abc import Sequence
from functools import cached_property
from pathlib import Path
from xml.etree import ElementTree

from workspace import HERE, JUNIT, NODE_MODULES, QUICK_JVM, ROOT, Workspace

RELEASE = Path(os.environ.get("COMPAT_PACKAGES", ROOT / "artifacts/release"))
PROPERTIES = ElementTree.parse(ROOT / "Directory.Build.props")
VERSION = "-".join(filter(None, [PROPERTIES.findtext(".//VersionPrefix"), PROPERTIES.findtext(".//VersionSuffix")]))


class Project(Workspace):
    scenarios: Sequence[str]
    """The command that runs the scenarios."""
    passed: str
    """A pattern that finds the names of passed tests in its output."""
    failing: Sequence[str]
    """The command that runs the test that fails on purpose."""
    stopped: Sequence[str]
    """The command that prints a cluster's address, and waits 3 seconds for a record."""

    def __init__(self, parent: Path, language: str) -> None:
        super().__init__(parent)
        self.copy(HERE / language)
        self.copy(HERE / "seed", "seed")
        self.copy(ROOT / "samples" / language, "sample")

    @cached_property
    def scenario_output(self) -> str:
        return self.attempt(*self.scenarios)[1]


class Python(Project):
    pytest = ("venv/bin/python", "-m", "pytest", "--verbose", "-W", "error::pytest.PytestWarning")
    scenarios = (*pytest, "scenarios.py")
    passed = r"::test_(\w+) PASSED"
    failing = (*pytest, "failing.py")
    stopped = ("venv/bin/python", "stopped.py")

    def __init__(self, parent: Path) -> None:
        super().__init__(parent, "python")
        # Debian supplies pip, pytest and confluent-kafka.
        self.run(sys.executable, "-m", "venv", "--system-site-packages", "--without-pip", "venv")
        self.run("venv/bin/python", "-m", "pip", "install", "--no-index", "--find-links", RELEASE, "compat-kafka")


class Node(Project):
    packages = (RELEASE / f"compat-kafka-{VERSION}.tgz", RELEASE / f"compat-kafka-linux-x64-{VERSION}.tgz")
    scenarios = ("node", "--test-reporter=tap", "scenarios.mjs")
    passed = r"(?m)^ok \d+ - (\w+)$"
    failing = ("node", "failing.mjs")
    stopped = ("node", "stopped.mjs")

    def __init__(self, parent: Path) -> None:
        super().__init__(parent, "node")
        self.variables.update(NPM_CONFIG_OFFLINE="true", NPM_CONFIG_AUDIT="false", NPM_CONFIG_UPDATE_NOTIFIER="false")
        (self.folder / "package.json").write_text("{}")
        self.run("npm", "install", "--save-dev", "--ignore-scripts", *self.packages)
        self.copy(NODE_MODULES / "kafkajs", "node_modules/kafkajs")


class Java(Project):
    jar = RELEASE / f"maven/example/compat/compat-kafka/{VERSION}/compat-kafka-{VERSION}.jar"
    platform_jar = (
        RELEASE / f"maven/example/compat/compat-kafka-linux-x64/{VERSION}/compat-kafka-linux-x64-{VERSION}.jar"
    )
    junit = ("org.junit.platform.console.ConsoleLauncher", "--disable-ansi-colors", "--details-theme=ascii", "-c")
    scenarios = ("java", *junit, "scenarios.ScenariosTest")
    passed = r"(\w+)\(.*\[OK\]"
    failing = ("java", *junit, "scenarios.FailingTest")
    stopped = ("java", "scenarios.Stopped")

    def __init__(self, parent: Path) -> None:
        super().__init__(parent, "java")
        self.variables.update(CLASSPATH=f".:{self.jar}:{self.platform_jar}:{JUNIT}", JAVA_TOOL_OPTIONS=QUICK_JVM)
        self.run("javac", *self.folder.glob("scenarios/*.java"))


class Go(Project):
    module = "compat.example/compattest"
    scenarios = ("./scenarios.test", "-test.v")
    passed = r"--- PASS: Test(\w+)"
    failing = ("./scenarios.test", "-test.run=^TestFailing$")
    stopped = ("./scenarios.test", "-test.run=^TestBreakpoint$")

    def __init__(self, parent: Path) -> None:
        super().__init__(parent, "go")
        cache = subprocess.check_output(["go", "env", "GOCACHE"], text=True).strip()
        self.variables.update(GOPROXY=(RELEASE / "go").as_uri(), GONOSUMDB=self.module, GOCACHE=cache)
        self.run("tar", "-xf", RELEASE / f"compat-{VERSION}-linux-x64.tar.gz", "-C", self.programs, "compat")
        self.run("go", "mod", "init", "scenarios")
        self.run("go", "get", "-modcacherw", self.module)
        self.run("go", "test", "-c", "-vet=off")

    @cached_property
    def with_sarama(self) -> dict[str, str]:
        """The variables of a build with Debian's sarama. That is in a GOPATH, so the installed module joins it."""
        self.copy(self.home / f"go/pkg/mod/{self.module}@v{VERSION}", f"gopath/src/{self.module}")
        return {"GO111MODULE": "off", "GOPATH": f"/usr/share/gocode:{self.folder}/gopath"}
