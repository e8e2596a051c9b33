"""Runs the scripts of the workflows against local fakes."""

import email
import hashlib
import io
import json
import os
import socket
import subprocess
import sys
import tarfile
from collections.abc import Iterator
from pathlib import Path
from threading import Thread
from zipfile import ZipFile

import publish
import pytest
from fakes import Program, Registry
from publish import RELEASE
from round_trip import is_listening
from workspace import ROOT

VERSION = "1.2.3-rc.1"
TAG = f"v{VERSION}"
BINARY = "compat-kafka-linux-x64"
MAVEN_STEMS = [f"org/owner/{name}/{VERSION}/{name}-{VERSION}" for name in ("compat-kafka", BINARY)]


def write_checksums() -> None:
    subprocess.run("sha256sum compat* >SHA256SUMS", shell=True, cwd=RELEASE, check=True)


def write_npm_package(name: str, **members: object) -> None:
    Path("manifest").write_text(json.dumps({"name": name, "version": VERSION, **members}))
    with tarfile.open(RELEASE / f"{name}-{VERSION}.tgz", "w:gz") as package:
        package.add("manifest", "package/package.json")


def write_release() -> None:
    RELEASE.mkdir(parents=True)
    publish.JAVADOC.write_text("javadoc")
    write_npm_package(BINARY)
    write_npm_package("compat-kafka", optionalDependencies={BINARY: VERSION})
    (RELEASE / f"compat-kafka.any.{VERSION}.nupkg").write_text("binary")
    with ZipFile(RELEASE / f"compat-kafka.{VERSION}.nupkg", "w") as tool:
        tool.writestr("tools/any/any/DotnetToolSettings.xml", '<RuntimeIdentifierPackage Id="compat-kafka.any" />')
    with ZipFile(RELEASE / f"compat-kafka-maven-{VERSION}.zip", "w") as repository:
        repository.writestr("org/owner/compat-kafka/maven-metadata.xml", "")
        repository.writestr(f"{MAVEN_STEMS[0]}-sources.jar", "sources")
        for stem in MAVEN_STEMS:
            repository.writestr(f"{stem}.pom", "pom")
            repository.writestr(f"{stem}.jar", "jar")
    write_checksums()


@pytest.fixture(autouse=True)
def registry(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Registry]:
    """Gives each test a small release, and an environment without the caller's registries and credentials."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(publish, "POLL_SECONDS", 0)
    write_release()
    for program in ("gh", "dotnet", "git"):
        Program(program, "exit 1")
    Program("gpg", "printf 'signature of '; cat")

    with Registry() as server:
        variables = {
            "PATH": f"{tmp_path / 'bin'}:{os.environ['PATH']}",
            "HOME": str(tmp_path),
            "NPM_CONFIG_GLOBALCONFIG": os.devnull,
            "NPM_CONFIG_REGISTRY": server.url,
            "NPM_CONFIG_UPDATE_NOTIFIER": "false",
            "NUGET_SOURCE": f"{server.url}/index.json",
            "NUGET_API_KEY": "secret",
            "MAVEN_API_URL": server.url,
            "MAVEN_TOKEN": "secret",
            "COMPAT_REPOSITORY_URL": "https://git.example/broker",
        }
        for name in list(os.environ):
            monkeypatch.delenv(name)
        for name, value in variables.items():
            monkeypatch.setenv(name, value)
        Path(".npmrc").write_text(f"{server.url.removeprefix('http:')}/:_authToken=secret\n")
        server.answers = {
            "GET /index.json": [{"resources": [{"@type": "PackageBaseAddress/3.0.0", "@id": f"{server.url}/"}]}],
            "GET /published": [{"published": False}],
            "POST /upload": ["d1"],
        }
        Thread(target=server.serve_forever, args=[0.01]).start()
        yield server
        server.shutdown()


def succeed(target: str) -> None:
    publish.main([target, TAG])


def fail(target: str, message: str) -> None:
    with pytest.raises(SystemExit, match=message):
        publish.main([target, TAG])


def test_changed_or_missing_file_is_refused() -> None:
    file = RELEASE / f"compat-kafka.any.{VERSION}.nupkg"
    file.write_text("cut")
    fail("github", f"does not match {file.name}")
    file.unlink()
    fail("github", f"does not match {file.name}")


def test_tag_of_another_version_is_refused() -> None:
    with pytest.raises(SystemExit, match=r"lacks compat-kafka\.2\.0\.0"):
        publish.main(["github", "v2.0.0"])


@pytest.mark.parametrize(("target", "name"), [("npm", BINARY), ("nuget", "compat-kafka.any")])
def test_unbuilt_platform_is_refused_before_any_request(registry: Registry, target: str, name: str) -> None:
    next(RELEASE.glob(f"{name}*")).unlink()
    write_checksums()
    fail(target, f"lacks {name}")
    assert registry.requests == []


def github_with(files: list[Path], is_draft: bool) -> Program:
    assets = [{"name": file.name, "digest": f"sha256:{publish.sha256(file)}"} for file in files]
    return Program("gh", f"echo '{json.dumps({'isDraft': is_draft, 'assets': assets})}'")


def test_github_release_stays_a_draft_until_a_repeated_run_completes_it() -> None:
    gh = Program("gh", "case $2 in view) echo release not found >&2; exit 1;; upload) exit 1;; esac")
    fail("github", "exited with code 1")
    assert [call.split()[1] for call in gh.calls] == ["view", "create", "upload"]
    assert {"--draft", "--prerelease"} <= set(gh.calls[1].split())

    uploaded, *missing = sorted(RELEASE.iterdir())
    gh = github_with([uploaded], is_draft=True)
    succeed("github")
    uploads = [f"release upload {TAG} {file} --clobber" for file in missing]
    assert gh.calls[1:] == [*uploads, f"release edit {TAG} --draft=false"]


def test_published_github_files_are_never_replaced() -> None:
    gh = github_with(list(RELEASE.iterdir()), is_draft=False)
    succeed("github")
    write_npm_package(BINARY, description="rebuilt")
    write_checksums()
    fail("github", "other content")
    assert [call.split()[1] for call in gh.calls] == ["view", "view"]


def test_github_outage_creates_no_second_release() -> None:
    gh = Program("gh", "echo HTTP 502 >&2; exit 1")
    fail("github", "HTTP 502")
    assert len(gh.calls) == 1


def test_nuget_waits_for_each_package(registry: Registry) -> None:
    dotnet = Program("dotnet")
    names = ["compat-kafka.any", "compat-kafka"]
    for name in names:
        registry.answers[f"GET /{name}/index.json"] = [404, {"versions": ["1.0.0"]}, {"versions": [VERSION]}]
    succeed("nuget")
    assert [call.split()[2] for call in dotnet.calls] == [f"{RELEASE}/{name}.{VERSION}.nupkg" for name in names]
    assert all(call.endswith("--skip-duplicate") for call in dotnet.calls)
    assert len(registry.received("GET /compat")) == 6


@pytest.mark.parametrize("name", ["compat", "compat.any"])
def test_nuget_refuses_the_id_of_a_private_build_before_any_request(registry: Registry, name: str) -> None:
    (RELEASE / f"{name}.{VERSION}.nupkg").write_text("tool")
    write_checksums()
    fail("nuget", f"{name}: not a public id")
    assert registry.requests == []


def test_nuget_withholds_the_tool_if_a_platform_never_appears(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(publish, "WAIT_SECONDS", 0)
    dotnet = Program("dotnet")
    fail("nuget", "compat-kafka.any: not published")
    assert len(dotnet.calls) == 1


def test_npm_continues_after_a_failure_and_refuses_other_content(registry: Registry) -> None:
    registry.answers[f"PUT /{BINARY}"] = [{}]
    registry.answers["PUT /compat-kafka"] = [403, {}]
    fail("npm", "npm publish exited")

    published = json.loads(registry.received("PUT")[0].body)
    assert published["dist-tags"] == {"next": VERSION}
    registry.answers[f"GET /{BINARY}"] = [published]
    succeed("npm")

    write_npm_package(BINARY, description="rebuilt")
    write_checksums()
    fail("npm", "other content")
    uploads = [request.line for request in registry.received("PUT")]
    assert uploads == [f"PUT /{BINARY}", "PUT /compat-kafka", "PUT /compat-kafka"]


def test_maven_uploads_a_signed_bundle_and_waits_until_it_is_published(registry: Registry) -> None:
    states = ["PENDING", "VALIDATING", "VALIDATED", "PUBLISHING", "PUBLISHED"]
    registry.answers["POST /status"] = [{"deploymentState": state} for state in states]
    succeed("maven")
    assert len(registry.received("POST /status?id=d1")) == len(states)

    [upload] = registry.received("POST /upload")
    assert "publishingType=AUTOMATIC" in upload.line
    assert upload.headers["Authorization"] == "Bearer secret"
    _, part = email.message_from_bytes(upload.headers.as_bytes() + upload.body).walk()
    bundle = ZipFile(io.BytesIO(part.get_payload(decode=True)))
    files = [stem + ending for stem in MAVEN_STEMS for ending in (".pom", ".jar", "-sources.jar", "-javadoc.jar")]
    assert set(bundle.namelist()) == {file + ending for file in files for ending in ("", ".asc", ".md5", ".sha1")}
    assert bundle.read(f"{files[0]}.asc") == b"signature of pom"
    assert bundle.read(f"{files[0]}.sha1").decode() == hashlib.sha1(b"pom").hexdigest()


@pytest.mark.parametrize(
    ("status", "message"),
    [
        ({"deploymentState": "FAILED", "errors": ["Invalid signature"]}, "Invalid signature"),
        ({"deploymentState": "VALIDATED"}, "d1: not published"),
        (401, "id=d1 answered 401"),
    ],
)
def test_maven_upload_alone_is_no_success(
    registry: Registry, monkeypatch: pytest.MonkeyPatch, status: object, message: str
) -> None:
    monkeypatch.setattr(publish, "WAIT_SECONDS", 0)
    registry.answers["POST /status"] = [status]
    fail("maven", message)


def test_maven_skips_a_published_version(registry: Registry) -> None:
    registry.answers["GET /published"] = [{"published": True}]
    succeed("maven")
    assert registry.received(f"GET /published?namespace=org.owner&name={BINARY}&version={VERSION}")
    assert registry.received("POST") == []


def test_go_tags_only_a_module_that_is_named_after_the_repository() -> None:
    git = Program("git")
    module = Path("sdk/go/go.mod")
    module.parent.mkdir(parents=True)
    module.write_text("module other.example/module\n")
    fail("go", "Rename it to git.example/broker/sdk/go")
    module.write_text("module git.example/broker/sdk/go\n")
    succeed("go")
    assert git.calls == [f"push origin HEAD:refs/tags/sdk/go/{TAG}"]


@pytest.mark.parametrize(("symbols", "code"), [("GLIBC_2.34 GLIBC_2.9", 0), ("GLIBC_2.38 GLIBC_2.9", 1), ("", 1)])
def test_glibc_check_compares_the_newest_symbol(symbols: str, code: int) -> None:
    Program("readelf", f"echo {symbols}")
    assert subprocess.call([ROOT / "scripts/check-glibc.sh", "2.34", "compat"]) == code


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


def round_trip(port: int, client_script: str, *broker: str) -> tuple[int, str]:
    client = Program("compat", client_script)
    command = [sys.executable, str(ROOT / "scripts/round_trip.py"), str(port), str(client.path), *broker]
    result = subprocess.run(command, capture_output=True, text=True, timeout=120)
    return result.returncode, result.stderr


@pytest.mark.parametrize(("client", "expected"), [('cat "$0.log"', 0), ("echo other", 1), ('cat "$0.log"; exit 1', 1)])
def test_round_trip_needs_its_record_and_stops_the_broker(client: str, expected: int) -> None:
    port = free_port()
    code, errors = round_trip(port, client, sys.executable, "-m", "http.server", "--bind", "127.0.0.1", str(port))
    assert code == expected, errors
    assert not is_listening(port)


def test_round_trip_fails_when_the_broker_exits() -> None:
    code, errors = round_trip(free_port(), "", "true")
    assert code == 1
    assert "exited with code 0" in errors


def test_round_trip_refuses_a_port_in_use(registry: Registry) -> None:
    code, errors = round_trip(registry.server_port, "", "true")
    assert code == 1
    assert "is in use" in errors


def test_workflow_runs_the_commands_of_the_readme() -> None:
    lines = (ROOT / "README.md").read_text().splitlines()
    commands = [line for line in lines if line.startswith(("dotnet run ", "dotnet test "))]
    workflow = (ROOT / ".github/workflows/tests.yml").read_text().replace(" --no-build\n", "\n")
    assert len(commands) == 3
    for command in commands:
        assert f" {command}\n" in workflow
