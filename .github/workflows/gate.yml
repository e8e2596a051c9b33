# Runs one stage of .ci/run for another workflow.
name: gate

on:
  workflow_call:
    inputs:
      stage: { type: string, required: true }
      weekly: { type: boolean, default: false }
      seeds: { type: string, default: "" }

permissions:
  contents: read

jobs:
  stage:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: node:22-bookworm
      # The image tests start their own Docker engine. --init reaps the orphaned processes that tests wait for.
      options: --privileged --cgroupns=host --init --shm-size=1g
    steps:
      - uses: actions/checkout@v6
        # The weekly tests build the last release.
        with: { fetch-depth: 0 }
      - uses: actions/setup-dotnet@v5
        with: { global-json-file: global.json }
      - uses: mamba-org/setup-micromamba@v3
        with: { micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none, post-cleanup: none }
      - name: Trust the checkout, whose folder belongs to the runner's user
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - name: Check the prerequisites, without which the gate would skip tests
        run: micromamba --version && unshare --net --mount --pid --fork true
      - run: .ci/run ${GATE_WEEKLY:+--weekly} "$GATE_STAGE"
        env:
          GATE_WEEKLY: ${{ inputs.weekly || '' }}
          GATE_STAGE: ${{ inputs.stage }}
          COMPAT_SEEDS: ${{ inputs.seeds }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs-${{ inputs.stage }}${{ inputs.seeds }}
          path: artifacts/ci
          overwrite: true
