# Not run on GitHub yet. docs/releasing.md says what has been checked instead.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  checks:
    name: ${{ matrix.part }} (${{ matrix.arch }})
    strategy:
      fail-fast: false
      # Each entry is a job that runs one part of .ci/run.
      matrix:
        include:
          - { part: lint, arch: amd64 }
          - { part: examples, arch: amd64 }
          # Debian has PostgreSQL 15 for arm64, with the optional extensions of the tests.
          - { part: test-15, arch: arm64 }
          - { part: test-16, arch: amd64 }
          - { part: test-17, arch: amd64 }
          - { part: test-18, arch: amd64 }
          - { part: test-19, arch: amd64 }
          - { part: stock-18, arch: amd64 }
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 90
    # scripts/setup installs Debian's packages, and Debian 12 carries PostgreSQL 15.
    container:
      image: rust:1.100-bookworm
      # The tests kill servers, and an init process reaps their children.
      options: --init --shm-size=1g
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # scripts/setup-node requires a newer Node.js than Debian has.
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # With micromamba, scripts/setup installs PostgreSQL 16 to 18 from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
      - name: Prepare the container
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          rustup component add clippy rustfmt
      # scripts/setup prefers a version that apt offers.
      - name: Add PGDG's repository, which has PostgreSQL 19
        if: matrix.part == 'test-19'
        run: |
          apt-get update
          apt-get install -y --no-install-recommends postgresql-common
          bash /usr/share/postgresql-common/pgdg/apt.*.sh -y
      - uses: actions/cache@v6
        with:
          path: |
            /usr/local/cargo/registry
            ~/.cache/community_core
            target
          key: ci-${{ matrix.part }}-${{ matrix.arch }}-${{ hashFiles('**/Cargo.lock', 'scripts/setup*') }}
      - run: .ci/run ${{ matrix.part }}
