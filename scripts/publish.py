"""Publishes artifacts/release to one target. A repeated run completes what a failed one left out."""

import argparse
import base64
import hashlib
import io
import json
import os
import subprocess
import sys
import tarfile
import time
import uuid
from collections.abc import Callable
from http import HTTPStatus
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import Request, urlopen
from xml.etree import ElementTree
from zipfile import ZipFile

RELEASE = Path("artifacts/release")
JAVADOC = Path("artifacts/javadoc.jar")
NAME = "compat-kafka"
# NuGet's temporary key lasts an hour, and is needed again after one wait.
WAIT_SECONDS = 45 * 60
POLL_SECONDS = 15
REQUEST_SECONDS = 600
CENTRAL_MONTHLY_MB = 80


class PublishError(Exception):
    """A failure whose message is enough for the reader of the log."""


def setting(name: str) -> str:
    value = os.environ.get(name)
    if not value:
        raise PublishError(f"{name} is not set. docs/internals/RELEASING.md lists the settings.")
    return value


def run(*command: object) -> None:
    code = subprocess.call([str(word) for word in command])
    if code != 0:
        # The other arguments may contain a key.
        raise PublishError(f"{command[0]} {command[1]} exited with code {code}")


def query(*command: str, absent: str) -> Any:
    """Returns the command's JSON output, or None if it fails with the text `absent`."""
    result = subprocess.run(command, capture_output=True, text=True, timeout=REQUEST_SECONDS)
    if result.returncode == 0:
        return json.loads(result.stdout or "null")
    if absent in result.stderr:
        return None
    raise PublishError(f"{' '.join(command)} failed: {result.stderr}")


def fetch(request: Request) -> str:
    with urlopen(request, timeout=REQUEST_SECONDS) as response:
        return str(response.read(), "utf-8")


def wait_until_published(subject: str, is_published: Callable[[], bool]) -> None:
    print(f"Waiting for {subject}", flush=True)
    deadline = time.monotonic() + WAIT_SECONDS
    while not is_published():
        if time.monotonic() >= deadline:
            raise PublishError(f"{subject}: not published after {WAIT_SECONDS} s. Check the registry before a re-run.")
        time.sleep(POLL_SECONDS)


def sha256(file: Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()


def is_prerelease(version: str) -> bool:
    return "-" in version


def release_files() -> list[Path]:
    return sorted(file for file in RELEASE.iterdir() if file.is_file())


def require_files(files: list[Path]) -> None:
    missing = [file.name for file in files if not file.is_file()]
    if missing:
        raise PublishError(f"{RELEASE} lacks {', '.join(missing)}. Use the artifact that the tag's workflow built.")


def check_release(version: str) -> None:
    checksums = RELEASE / "SHA256SUMS"
    require_files([checksums, RELEASE / f"{NAME}.{version}.nupkg"])
    listed = set(checksums.read_text().splitlines())
    found = {f"{sha256(file)}  {file.name}" for file in release_files() if file != checksums}
    wrong = sorted({line.partition("  ")[2] for line in listed ^ found})
    if wrong:
        raise PublishError(f"SHA256SUMS does not match {', '.join(wrong)}. Download the artifact again.")


def github_release(tag: str) -> Any:
    return query("gh", "release", "view", tag, "--json", "isDraft,assets", absent="release not found")


def publish_github(version: str) -> None:
    tag = f"v{version}"
    release = github_release(tag)
    if release is None:
        options = ["--prerelease"] if is_prerelease(version) else []
        run("gh", "release", "create", tag, "--draft", "--verify-tag", "--generate-notes", *options)
        release = {"isDraft": True, "assets": []}

    digests = {asset["name"]: asset["digest"] for asset in release["assets"]}
    pending = [file for file in release_files() if digests.get(file.name) != f"sha256:{sha256(file)}"]
    changed = [file.name for file in pending if digests.get(file.name)]
    if changed and not release["isDraft"]:
        raise PublishError(f"{', '.join(changed)}: already published with other content. Release a new version.")

    for file in pending:
        run("gh", "release", "upload", tag, file, "--clobber")
    if release["isDraft"]:
        run("gh", "release", "edit", tag, "--draft=false")


def nuget_serves(base: str, name: str, version: str) -> bool:
    try:
        index = json.loads(fetch(Request(f"{base.rstrip('/')}/{name.lower()}/index.json")))
    except HTTPError as error:
        if error.code == HTTPStatus.NOT_FOUND:
            return False
        raise
    return version.lower() in index["versions"]


def push_nuget(names: list[str], version: str) -> None:
    source = setting("NUGET_SOURCE")
    key = setting("NUGET_API_KEY")
    packages = [RELEASE / f"{name}.{version}.nupkg" for name in names]
    require_files(packages)
    resources = json.loads(fetch(Request(source)))["resources"]
    base = next(resource["@id"] for resource in resources if resource["@type"] == "PackageBaseAddress/3.0.0")
    for package in packages:
        run("dotnet", "nuget", "push", package, "--source", source, "--api-key", key, "--skip-duplicate")

    # Validation follows the push, and --skip-duplicate also hides the refusal of a reserved name.
    wait_until_published(", ".join(names), lambda: all(nuget_serves(base, name, version) for name in names))


def publish_nuget(version: str) -> None:
    with ZipFile(RELEASE / f"{NAME}.{version}.nupkg") as tool:
        path = next(name for name in tool.namelist() if name.endswith("/DotnetToolSettings.xml"))
        settings = ElementTree.fromstring(tool.read(path))
    platforms = [package.attrib["Id"] for package in settings.iter("RuntimeIdentifierPackage")]
    suffix = f".{version}.nupkg"
    built = {file.name.removesuffix(suffix) for file in RELEASE.glob(f"*{suffix}")}
    # In the public registry, the id of a build from a clone belongs to another author.
    private = sorted(name for name in built.union(platforms) if name.split(".")[0] == "compat")
    if private:
        raise PublishError(f"{', '.join(private)}: not a public id. Pack into an empty folder with --public.")

    # The tool's main package comes last, because it cannot be installed without its platform packages.
    push_nuget(sorted(built.union(platforms) - {NAME}), version)
    push_nuget([NAME], version)


def publish_npm(version: str) -> None:
    with tarfile.open(RELEASE / f"{NAME}-{version}.tgz") as wrapper:
        manifest = wrapper.extractfile("package/package.json")
        platforms = json.load(manifest).get("optionalDependencies") if manifest else None
    if not platforms:
        raise PublishError(f"{NAME} does not depend on its platform packages. Pack it with --public.")

    # The wrapper comes last, because npm silently omits a missing optional dependency.
    packages = {name: RELEASE / f"{name}-{version}.tgz" for name in [*platforms, NAME]}
    require_files(list(packages.values()))
    tag = "next" if is_prerelease(version) else "latest"
    for name, package in packages.items():
        digest = base64.b64encode(hashlib.sha512(package.read_bytes()).digest()).decode()
        published = query("npm", "view", f"{name}@{version}", "dist.integrity", "--json", absent="E404")
        if published is None:
            run("npm", "publish", package.resolve(), "--tag", tag)
        elif f"sha512-{digest}" not in published:
            raise PublishError(f"{package.name}: already published with other content. Release a new version.")


def central_request(method: str, action: str, **parameters: str) -> Request:
    url = f"{setting('MAVEN_API_URL')}/{action}?{urlencode(parameters)}"
    return Request(url, method=method, headers={"Authorization": f"Bearer {setting('MAVEN_TOKEN')}"})


def central_has(pom: str) -> bool:
    *group, name, version, _ = pom.split("/")
    request = central_request("GET", "published", namespace=".".join(group), name=name, version=version)
    return json.loads(fetch(request))["published"] is True


def signed_bundle(files: dict[str, bytes]) -> bytes:
    bundle = io.BytesIO()
    with ZipFile(bundle, "w") as archive:
        for path, content in files.items():
            signature = subprocess.check_output(["gpg", "--batch", "--armor", "--detach-sign"], input=content)
            archive.writestr(path, content)
            archive.writestr(f"{path}.asc", signature)
            for algorithm in ("md5", "sha1"):
                archive.writestr(f"{path}.{algorithm}", hashlib.new(algorithm, content).hexdigest())
    return bundle.getvalue()


def upload_bundle(bundle: bytes, name: str) -> str:
    """Returns the id of the deployment."""
    boundary = uuid.uuid4().hex
    head = (
        f"--{boundary}\r\n"
        'Content-Disposition: form-data; name="bundle"; filename="bundle.zip"\r\n'
        "Content-Type: application/octet-stream\r\n\r\n"
    )
    request = central_request("POST", "upload", name=name, publishingType="AUTOMATIC")
    request.add_header("Content-Type", f"multipart/form-data; boundary={boundary}")
    request.data = head.encode() + bundle + f"\r\n--{boundary}--\r\n".encode()
    return fetch(request).strip()


def is_deployed(deployment: str) -> bool:
    status = json.loads(fetch(central_request("POST", "status", id=deployment)))
    state: str = status["deploymentState"]
    if state == "FAILED":
        raise PublishError(f"Maven Central rejected deployment {deployment}: {status.get('errors')}")
    return state == "PUBLISHED"


def publish_maven(version: str) -> None:
    with ZipFile(RELEASE / f"{NAME}-maven-{version}.zip") as repository:
        files = {path: repository.read(path) for path in repository.namelist() if path.endswith((".jar", ".pom"))}
    sources = next(content for path, content in files.items() if path.endswith("-sources.jar"))
    poms = [path for path in files if path.endswith(".pom")]
    # Central publishes a bundle as a whole or not at all.
    if all(central_has(pom) for pom in poms):
        return

    # Every jar needs sources and Javadoc, also one that has only a binary.
    for pom in poms:
        stem = pom.removesuffix(".pom")
        files[f"{stem}-sources.jar"] = sources
        files[f"{stem}-javadoc.jar"] = JAVADOC.read_bytes()
    bundle = signed_bundle(files)
    megabytes = len(bundle) / 1e6
    if megabytes > CENTRAL_MONTHLY_MB:
        print(f"::warning::The bundle has {megabytes:.0f} MB. Central allows {CENTRAL_MONTHLY_MB} MB a month for free.")

    deployment = upload_bundle(bundle, f"{NAME}-{version}")
    wait_until_published(f"deployment {deployment}", lambda: is_deployed(deployment))


def publish_go(version: str) -> None:
    module = setting("COMPAT_REPOSITORY_URL").removeprefix("https://") + "/sdk/go"
    if f"module {module}" not in Path("sdk/go/go.mod").read_text().splitlines():
        raise PublishError(f"Go cannot fetch the module under its present name. Rename it to {module}.")
    run("git", "push", "origin", f"HEAD:refs/tags/sdk/go/v{version}")


TARGETS = {
    "github": publish_github,
    "nuget": publish_nuget,
    "npm": publish_npm,
    "maven": publish_maven,
    "go": publish_go,
}


def main(arguments: list[str]) -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("target", choices=TARGETS)
    parser.add_argument("tag", help="such as v1.0.0")
    options = parser.parse_args(arguments)
    version = options.tag.removeprefix("v")
    try:
        check_release(version)
        TARGETS[options.target](version)
    except HTTPError as error:
        sys.exit(f"error: {error.filename} answered {error.code}: {error.read().decode(errors='replace')}")
    except (PublishError, OSError, subprocess.SubprocessError) as error:
        sys.exit(f"error: {error}")
    print(f"{options.target} has version {version}.")


if __name__ == "__main__":
    main(sys.argv[1:])
