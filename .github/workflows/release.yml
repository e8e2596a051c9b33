# Builds and tests native binaries. A tag vVERSION also publishes them; docs/internals/RELEASING.md lists what that needs.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

concurrency: release-${{ github.ref }}

env:
  COMPAT_REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}

jobs:
  tests:
    uses: ./.github/workflows/tests.yml

  gate:
    strategy:
      fail-fast: false
      matrix:
        stage: [change, release]
    uses: ./.github/workflows/gate.yml
    with:
      stage: ${{ matrix.stage }}
      weekly: true

  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          # Binaries linked on Debian 12 run with glibc 2.34. The runner's own glibc would raise that minimum.
          - { runner: ubuntu-24.04, container: "node:22-bookworm", platform: linux-x64, others: linux-musl-x64 linux-musl-arm64 any }
          - { runner: ubuntu-24.04-arm, container: "node:22-bookworm", platform: linux-arm64 }
          - { runner: macos-15, platform: osx-arm64, others: osx-x64 }
          - { runner: windows-2025, platform: win-x64, others: win-arm64 }
    runs-on: ${{ matrix.runner }}
    container: ${{ matrix.container }}
    timeout-minutes: 90
    env:
      # MSBuild would read a variable named PLATFORM.
      COMPAT_PLATFORM: ${{ matrix.platform }}
    steps:
      - name: Install Debian's build tools
        if: matrix.container
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends clang maven python3-venv
          python3 -m venv /opt/python
          echo /opt/python/bin >>"$GITHUB_PATH"
      - uses: actions/checkout@v6
      - uses: actions/setup-dotnet@v5
        with: { global-json-file: global.json }
      - uses: actions/setup-python@v6
        if: ${{ !matrix.container }}
        with: { python-version: "3.12" }
      - uses: actions/setup-node@v6
        with: { node-version: 22 }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 17 }
      - uses: actions/setup-go@v6
        with: { go-version: stable, cache: false }
      - name: Build
        run: |
          mvn --batch-mode --file sdk/java dependency:build-classpath "-Dmdep.outputFile=$RUNNER_TEMP/junit"
          COMPAT_JUNIT_CLASSPATH=$(cat "$RUNNER_TEMP/junit") dotnet run scripts/release.cs -- --public-tool "$COMPAT_PLATFORM" ${{ matrix.others }}
      - name: Check the required glibc
        if: matrix.container
        run: scripts/check-glibc.sh 2.34 "artifacts/publish/$COMPAT_PLATFORM/compat"
      - name: Test Python, and the scenarios that need no kcat
        working-directory: tests/sdk
        run: |
          python -m pip install pytest confluent-kafka
          python -m pip install --no-index --find-links ../../artifacts/release compat-kafka
          python -m pytest ../../samples/python
          python -m pytest python/scenarios.py -k 'not lost_response and not consumer_group'
      - name: Test Node
        working-directory: samples/node
        run: |
          npm install --no-save ../../artifacts/release/compat-kafka-{[0-9],"$COMPAT_PLATFORM"}*.tgz
          npm test
      - name: Test Java
        run: mvn --batch-mode --file samples/java test
      - name: Test Go
        working-directory: samples/go
        env: { CGO_ENABLED: "0" }
        run: PATH="$PWD/../../artifacts/publish/$COMPAT_PLATFORM:$PATH" go test -mod=mod
      - name: Keep only one job's copy of the common .NET packages
        if: matrix.platform != 'linux-x64'
        run: rm artifacts/release/{compat-kafka.[0-9],Compat.Testing.,Compat.Aspire.,Compat.LoadTesting.}*nupkg
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.platform }}
          if-no-files-found: error
          overwrite: true
          path: |
            artifacts/publish
            artifacts/release/*.nupkg
            artifacts/release/*.tar.gz
            artifacts/release/*.zip

  pack:
    needs: build
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-dotnet@v5
        with: { global-json-file: global.json }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 17 }
      - name: Compare the tag with the version
        if: github.ref_type == 'tag'
        run: test "$GITHUB_REF_NAME" = "v$(dotnet msbuild src/Server -getProperty:Version)"
      - uses: actions/download-artifact@v8
        with: { path: artifacts, pattern: "*64", merge-multiple: true }
      - name: Pack
        run: |
          mvn --batch-mode --file sdk/java dependency:build-classpath "-Dmdep.outputFile=$RUNNER_TEMP/junit"
          COMPAT_JUNIT_CLASSPATH=$(cat "$RUNNER_TEMP/junit") dotnet run scripts/release.cs -- --published --public
          javadoc -quiet -Xdoclint:none -cp "$(cat "$RUNNER_TEMP/junit")" -sourcepath sdk/java/src/main/java -d javadoc compat.kafka compat.kafka.spring
          jar --create --file artifacts/javadoc.jar LICENSE -C javadoc .
      - uses: actions/upload-artifact@v7
        with:
          name: release
          if-no-files-found: error
          overwrite: true
          path: |
            artifacts/release
            artifacts/javadoc.jar

  # Each target is a job of its own, so that a failed one can be repeated alone.
  publish:
    needs: [tests, gate, pack]
    if: github.ref_type == 'tag'
    strategy:
      fail-fast: false
      matrix:
        target: ${{ fromJSON(vars.PUBLISH_TARGETS || '["github"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    environment: release
    permissions:
      contents: write
      id-token: write
    steps:
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v8
        with: { name: release, path: artifacts }
      - name: Refuse an unknown target
        if: ${{ !contains(fromJSON('["github", "nuget", "pypi", "npm", "maven", "go", "image"]'), matrix.target) }}
        run: |
          echo "::error::PUBLISH_TARGETS has an unknown target. docs/internals/RELEASING.md lists the valid ones."
          exit 1
      - name: GitHub release
        if: matrix.target == 'github'
        env:
          GH_TOKEN: ${{ github.token }}
        run: python3 scripts/publish.py github "$GITHUB_REF_NAME"
      - uses: actions/setup-dotnet@v5
        if: matrix.target == 'nuget'
        with: { global-json-file: global.json }
      - uses: NuGet/login@v1
        if: matrix.target == 'nuget'
        id: nuget
        with:
          user: ${{ vars.NUGET_USER }}
      - name: NuGet
        if: matrix.target == 'nuget'
        env:
          NUGET_SOURCE: ${{ vars.NUGET_SOURCE }}
          NUGET_API_KEY: ${{ steps.nuget.outputs.NUGET_API_KEY }}
        run: python3 scripts/publish.py nuget "$GITHUB_REF_NAME"
      - name: Collect the wheels
        if: matrix.target == 'pypi'
        working-directory: artifacts/release
        run: |
          sha256sum --check --quiet SHA256SUMS
          mkdir ../wheels
          cp ./*.whl ../wheels
      - uses: pypa/gh-action-pypi-publish@release/v1
        if: matrix.target == 'pypi'
        with: { packages-dir: artifacts/wheels, skip-existing: true }
      # Trusted publishing needs npm 11.5.1, which Node 22 lacks.
      - uses: actions/setup-node@v6
        if: matrix.target == 'npm'
        with: { node-version: ^24.5 }
      - name: npm
        if: matrix.target == 'npm'
        run: python3 scripts/publish.py npm "$GITHUB_REF_NAME"
      - name: Maven Central
        if: matrix.target == 'maven'
        env:
          MAVEN_API_URL: ${{ vars.MAVEN_API_URL }}
          MAVEN_TOKEN: ${{ secrets.MAVEN_TOKEN }}
          SIGNING_KEY: ${{ secrets.MAVEN_SIGNING_KEY }}
        run: |
          gpg --batch --import <<<"$SIGNING_KEY"
          python3 scripts/publish.py maven "$GITHUB_REF_NAME"
      - name: Go
        if: matrix.target == 'go'
        run: python3 scripts/publish.py go "$GITHUB_REF_NAME"
      - uses: docker/setup-qemu-action@v4
        if: matrix.target == 'image'
      - uses: docker/setup-buildx-action@v4
        if: matrix.target == 'image'
      - name: Image
        if: matrix.target == 'image'
        env:
          IMAGE: ${{ vars.IMAGE }}
          IMAGE_USER: ${{ vars.IMAGE_USER }}
          TOKEN: ${{ secrets.IMAGE_TOKEN }}
        run: |
          docker login "${IMAGE%%/*}" --username "$IMAGE_USER" --password-stdin <<<"$TOKEN"
          tags=(--tag "$IMAGE:${GITHUB_REF_NAME#v}")
          # A tag such as v1.0.0-rc.1 must not become the latest image.
          if [[ $GITHUB_REF_NAME != *-* ]]; then
            tags+=(--tag "$IMAGE:latest")
          fi
          docker buildx build --platform linux/amd64,linux/arm64 "${tags[@]}" --push .
