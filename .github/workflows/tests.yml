# Runs the README's commands as a new user would, so Git's settings and the shell stay at each system's defaults.
name: tests

on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  readme:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, macos-15, windows-2025]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-dotnet@v5
        with: { global-json-file: global.json }
      - name: Run the broker, and send and read a record
        run: >-
          python scripts/round_trip.py 9092 src/Server/bin/Release/net10.0/compat
          dotnet run -c Release --project src/Server
      - run: dotnet test -c Release
        if: ${{ !cancelled() }}

  gate:
    if: github.event_name == 'pull_request'
    strategy:
      fail-fast: false
      matrix:
        stage: [lint, build, tests]
    uses: ./.github/workflows/gate.yml
    with:
      stage: ${{ matrix.stage }}

  nbomber:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-dotnet@v5
        with: { global-json-file: global.json }
      - run: dotnet build -c Release tests/load/NBomber -warnaserror:MSB3277
      - run: dotnet run -c Release --project tests/load/NBomber --no-build
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with: { name: nbomber-reports, path: artifacts/nbomber, overwrite: true }
