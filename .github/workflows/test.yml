# This workflow has not run yet. It was only checked with actionlint, and nobody has run Murmuration on macOS or Windows.
name: test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        # Every change gets the quick checks. The long suites run nightly, and on request.
        suite: ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request') && '["quick"]' || '["all", "release", "simulator", "explore"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.suite == 'quick' && 45 || 360 }}
    # .ci/run installs Debian packages and makes network namespaces, so it needs Debian and root.
    container:
      image: node:26-bookworm
      # Tests wait for orphaned processes to vanish, and trainers exchange parameters in /dev/shm.
      options: --privileged --init --shm-size 4g
    steps:
      # A release test builds an earlier release.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: apt-get update && apt-get install --yes --no-install-recommends iproute2 nftables systemd
      - run: git config --global --add safe.directory "$PWD"
      # The release tests install Python 3.12, llama.cpp, Ollama, TensorBoard and qemu from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # Debian's Python is too old.
      - run: |
          micromamba create --yes --prefix /opt/python --channel conda-forge "python=$(cat .python-version)" pip
          micromamba create --yes --prefix /opt/python3.15 --channel conda-forge python=3.15 pip
          printf '%s\n' /opt/python/bin /opt/python3.15/bin >> "$GITHUB_PATH"
      - run: .ci/run ${{ matrix.suite }}

  # Some bundled packages are declared for development, so the audit omits nothing.
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v4
      - run: npm audit --package-lock-only --include dev --audit-level moderate

  archives:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: npm ci --no-progress && npm pack && npm run portable -- murmuration-peer-*.tgz windows-x64 macos-arm64
      - uses: actions/upload-artifact@v4
        with:
          name: archives
          path: |
            murmuration-*.zip
            murmuration-*.tar.gz
          retention-days: 1

  other:
    needs: archives
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
    steps:
      # Tests compare bytes, so git must not convert line ends.
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - id: install
        run: npm install --no-progress
      - uses: actions/download-artifact@v4
        with:
          name: archives
          path: release
      - run: npm test -- --strict test/portable.release.test.ts
        env:
          MURMURATION_ARCHIVES: release
      - if: ${{ !cancelled() && steps.install.outcome == 'success' }}
        run: npm test
      - if: ${{ !cancelled() && steps.install.outcome == 'success' }}
        run: npm run build && npm test -- --suite slow
