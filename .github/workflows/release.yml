# Builds and tests native binaries. A tag vVERSION also publishes them; docs/guides/PLATFORMS.md lists what that needs.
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

jobs:
  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          # Ubuntu 22.04 keeps the binaries usable with glibc 2.34.
          - { runner: ubuntu-22.04, platform: linux-x64, others: linux-musl-x64 linux-musl-arm64 any }
          - { runner: ubuntu-22.04-arm, platform: linux-arm64 }
          - { runner: macos-15, platform: osx-arm64, others: osx-x64 }
          - { runner: windows-2025, platform: win-x64, others: win-arm64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    env:
      # MSBuild would read a variable named PLATFORM.
      COMPAT_PLATFORM: ${{ matrix.platform }}
    steps:
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with: { global-json-file: global.json }
      - uses: actions/setup-python@v5
        with: { python-version: "3.12" }
      - uses: actions/setup-node@v4
        with: { node-version: 22 }
      - uses: actions/setup-java@v4
        with: { distribution: temurin, java-version: 17 }
      - uses: actions/setup-go@v5
        with: { go-version: stable, cache: false }
      - name: Build
        run: |
          mvn --batch-mode --file sdk/java dependency:build-classpath "-Dmdep.outputFile=$RUNNER_TEMP/junit"
          COMPAT_JUNIT_CLASSPATH=$(cat "$RUNNER_TEMP/junit") dotnet run scripts/release.cs -- "$COMPAT_PLATFORM" ${{ matrix.others }}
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
        run: rm artifacts/release/{compat.[0-9],Compat.Testing.,Compat.Aspire.}*nupkg
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.platform }}
          if-no-files-found: error
          path: |
            artifacts/publish
            artifacts/release/*.nupkg
            artifacts/release/*.tar.gz
            artifacts/release/*.zip

  pack:
    needs: build
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with: { global-json-file: global.json }
      - uses: actions/setup-java@v4
        with: { distribution: temurin, java-version: 17 }
      - name: Compare the tag with the version
        if: github.ref_type == 'tag'
        run: test "$GITHUB_REF_NAME" = "v$(dotnet msbuild src/Server -getProperty:Version)"
      - uses: actions/download-artifact@v4
        with: { path: artifacts, pattern: "*64", merge-multiple: true }
      - name: Pack
        run: |
          mvn --batch-mode --file sdk/java dependency:build-classpath "-Dmdep.outputFile=$RUNNER_TEMP/junit"
          COMPAT_JUNIT_CLASSPATH=$(cat "$RUNNER_TEMP/junit") dotnet run scripts/release.cs -- --published --public
          javadoc -quiet -Xdoclint:none -cp "$(cat "$RUNNER_TEMP/junit")" -sourcepath sdk/java/src/main/java -d javadoc compat.kafka
          jar --create --file artifacts/javadoc.jar -C javadoc .
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: |
            artifacts/release
            artifacts/javadoc.jar

  # Each target is a job of its own, so that a failed one can be repeated alone.
  publish:
    needs: pack
    if: github.ref_type == 'tag'
    strategy:
      fail-fast: false
      matrix:
        target: ${{ fromJSON(vars.PUBLISH_TARGETS || '["github"]') }}
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      contents: write
    env:
      # A tag such as v1.0.0-rc.1 must not become the latest release.
      PRERELEASE: ${{ contains(github.ref_name, '-') }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with: { name: release, path: artifacts }
      - name: GitHub release
        if: matrix.target == 'github'
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release create "$GITHUB_REF_NAME" --generate-notes --prerelease="$PRERELEASE" \
            artifacts/release/{*.tar.gz,*.zip,*.nupkg,*.whl,SHA256SUMS}
      - name: NuGet
        if: matrix.target == 'nuget'
        env:
          SOURCE: ${{ vars.NUGET_SOURCE }}
          KEY: ${{ secrets.NUGET_KEY }}
        run: |
          # The tool's main package comes last, because it refers to those of the platforms.
          for package in artifacts/release/{[Cc]ompat.[A-Za-z],compat.[0-9]}*.nupkg; do
            dotnet nuget push "$package" --source "$SOURCE" --api-key "$KEY" --skip-duplicate
          done
      - name: PyPI
        if: matrix.target == 'pypi'
        env:
          TWINE_USERNAME: __token__
          TWINE_PASSWORD: ${{ secrets.PYPI_TOKEN }}
        run: pipx run twine upload --skip-existing artifacts/release/*.whl
      - name: npm
        if: matrix.target == 'npm'
        env:
          TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          registry=$(npm config get registry)
          npm config set "${registry#https:}:_authToken" "$TOKEN"
          tag=latest
          if [ "$PRERELEASE" = true ]; then
            tag=next
          fi
          for package in ./artifacts/release/compat-kafka-{[a-z],[0-9]}*.tgz; do
            npm publish --tag "$tag" "$package"
          done
      - name: Maven Central
        if: matrix.target == 'maven'
        working-directory: artifacts/release/maven
        env:
          UPLOAD_URL: ${{ vars.MAVEN_UPLOAD_URL }}
          TOKEN: ${{ secrets.MAVEN_TOKEN }}
          SIGNING_KEY: ${{ secrets.MAVEN_SIGNING_KEY }}
        run: |
          shopt -s globstar
          gpg --batch --import <<<"$SIGNING_KEY"
          rm ./**/maven-metadata.xml*
          # Every jar needs sources and Javadoc, also one that has only a binary.
          mv ./**/*-sources.jar ../../sources.jar
          for pom in ./**/*.pom; do
            cp ../../sources.jar "${pom%.pom}-sources.jar"
            cp ../../javadoc.jar "${pom%.pom}-javadoc.jar"
          done
          for file in ./**/*.{jar,pom}; do
            gpg --batch --armor --detach-sign "$file"
            md5sum "$file" | cut -d ' ' -f 1 >"$file.md5"
            sha1sum "$file" | cut -d ' ' -f 1 >"$file.sha1"
          done
          zip --recurse-paths ../../bundle.zip .
          curl --fail-with-body --header "Authorization: Bearer $TOKEN" --form bundle=@../../bundle.zip "$UPLOAD_URL"
      - name: Go
        if: matrix.target == 'go'
        run: git push origin "HEAD:refs/tags/sdk/go/$GITHUB_REF_NAME"
      - uses: docker/setup-qemu-action@v3
        if: matrix.target == 'image'
      - uses: docker/setup-buildx-action@v3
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
          if [ "$PRERELEASE" = false ]; then
            tags+=(--tag "$IMAGE:latest")
          fi
          docker buildx build --platform linux/amd64,linux/arm64 "${tags[@]}" --push .
