# These checks take long, or can fail without a change to the code, so they do not block a merge.
name: weekly

on:
  schedule:
    - cron: "23 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    strategy:
      fail-fast: false
      matrix:
        stage: [build, tests, native, image, kubernetes, packages]
    uses: ./.github/workflows/gate.yml
    with:
      stage: ${{ matrix.stage }}
      weekly: true

  new-seeds:
    uses: ./.github/workflows/gate.yml
    with: { stage: tests, weekly: true, seeds: new }

  platforms:
    uses: ./.github/workflows/gate.yml
    with: { stage: platforms }

  network-faults:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The gate's image, for the same version of sarama.
    container:
      image: node:22-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-dotnet@v5
        with: { global-json-file: global.json }
      - name: Install sarama and kafkajs
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends golang-go golang-github-shopify-sarama-dev libzstd-dev
          npm --prefix tests/compat/clients/js ci --ignore-scripts --no-audit
      - name: Run the whole table of network faults
        run: dotnet test -c Release tests/compat -p:Precompile=true --filter FullyQualifiedName~LostResponseTests
        env:
          COMPAT_FAULT_CELLS: all
          COMPAT_REQUIRE_CLIENTS: "1"

  explore:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-dotnet@v5
        with: { global-json-file: global.json }
      - name: Run the seeded tests and the simulation with new seeds for an hour
        run: .ci/run explore 60
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs-explore
          path: artifacts/ci
          overwrite: true

  flakes:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        options: ["--rounds 1200 --parallel 16", "--rounds 240 --parallel 16 --pauses", "--rounds 52 --parallel 26 --twins"]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-dotnet@v5
        with: { global-json-file: global.json }
      - name: Repeat the recipes of the testing guide
        run: dotnet run -c Release --project tests/testing -- flakes --seed "$GITHUB_RUN_NUMBER" ${{ matrix.options }}

  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-dotnet@v5
        with: { global-json-file: global.json }
      # Warnings are errors, so an advisory fails the restore.
      - name: Audit the NuGet packages
        run: dotnet restore Compat.sln -p:NuGetAudit=true -p:NuGetAuditMode=all
      - name: Audit the packages of the .NET 8 build
        if: ${{ !cancelled() }}
        run: dotnet restore src/Testing -p:ForNet8=true -p:NuGetAudit=true -p:NuGetAuditMode=all
      - name: Audit the console's packages, of which the binary includes Preact and htm
        if: ${{ !cancelled() }}
        working-directory: tests/console
        run: |
          npm ci --ignore-scripts --no-audit
          npm audit
