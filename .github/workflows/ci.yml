# Runs the gate on each push to main and on each pull request. Start it by hand for the full tier.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
    inputs:
      full:
        description: Run every check (90 minutes)
        type: boolean

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.full && 180 || 30 }}
    container:
      image: gcc:16
      # The tests create namespaces, and need a process 1 that reaps orphans.
      options: --privileged --init
    steps:
      - name: Install CMake
        run: |
          apt-get update
          apt-get install -y --no-install-recommends pipx
          PIPX_BIN_DIR=/usr/local/bin pipx install 'cmake>=4.4'
          git config --system safe.directory '*'
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade tests build the previous release
          persist-credentials: false
      - run: .ci/run ${{ inputs.full && '--full' || '' }}
