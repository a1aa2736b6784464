# This workflow has not run yet. It was only checked with actionlint, and nobody has run Murmuration on macOS or Windows.
name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # .ci/run installs Debian packages and makes network namespaces, so it needs Debian and root.
    container:
      image: node:24-bookworm
      options: --privileged
    steps:
      - uses: actions/checkout@v4
      - run: apt-get update && apt-get install --yes --no-install-recommends iproute2 python3-pip python3-venv
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run

  other:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    defaults:
      run:
        shell: bash
    steps:
      # Tests compare bytes, so git must not convert line ends.
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
          cache: npm
      - id: install
        run: npm install --no-progress
      - run: npm test
      - if: ${{ !cancelled() && steps.install.outcome == 'success' }}
        run: npm test -- test/installed.slow.test.ts
