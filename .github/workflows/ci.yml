# Runs `.ci/run` on each change, and `.ci/run --all` each night and for a release. The stages are in test/stages.mjs.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  lint:
    name: Types, linter and format
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm run check -- lint format

  check:
    name: Stages, part ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3]
    runs-on: ubuntu-latest
    # `.ci/run` installs Debian's packages as root. Tests that kill servers need an init to reap them.
    container:
      image: node:26-bookworm
      options: --init --shm-size=1g
    env:
      TIER: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag') && '--all' || '' }}
      ETCD_LIST_CACHE: /cache/programs
      npm_config_cache: /cache/npm
    steps:
      - uses: actions/checkout@v7
      # The tests run Git with a home of their own, in a clone that another user owns.
      - run: git config --system --add safe.directory '*'
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          cache: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # Each program's folder is named after its version or sources, so an older cache is safe.
      - id: cache
        uses: actions/cache/restore@v6
        with:
          path: /cache
          key: part${{ matrix.part }}${{ env.TIER }}-${{ hashFiles('package-lock.json', 'test/stages.mjs', 'test/programs/**', 'test/*/*.mjs') }}
          restore-keys: part${{ matrix.part }}${{ env.TIER }}-
      - run: .ci/run ${TIER:+"$TIER"} --shard=${{ matrix.part }}/${{ strategy.job-total }}
        timeout-minutes: 90
      # A failed run keeps what it has built, too.
      - if: always() && steps.cache.outputs.cache-hit != 'true'
        uses: actions/cache/save@v6
        with:
          path: /cache
          key: ${{ steps.cache.outputs.cache-primary-key }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.part }}
          path: |
            build/logs
            build/e2e
            build/referee

  audit:
    name: Known vulnerabilities
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      # The bundled packages are devDependencies too, so `--omit=dev` would check nothing.
      - run: npm audit --include=dev
      - run: npm audit --include=dev --prefix scripts/vsce

  systems:
    name: npm test on ${{ matrix.os }}
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    # Nobody has run the tests on macOS or Windows yet, so these jobs may fail.
    continue-on-error: ${{ matrix.os != 'ubuntu-latest' }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      # A job that times out is cancelled, and that would stop a release. A step only fails.
      - run: npm test
        timeout-minutes: 30

  desktop:
    name: Desktop VS Code on ${{ matrix.os }}
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    # The launcher is untried. Remove this line once the job has passed.
    continue-on-error: true
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - if: runner.os == 'Linux'
        run: xvfb-run -a -s '-screen 0 1600x1000x24' npm run test:desktop
        timeout-minutes: 30
      - if: runner.os != 'Linux'
        run: npm run test:desktop
        timeout-minutes: 30
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: desktop-${{ matrix.os }}
          path: build/desktop
