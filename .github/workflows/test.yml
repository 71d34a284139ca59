name: Test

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
  test:
    name: Debian ${{ matrix.debian }}
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        debian: ['12', '13']
    container:
      image: debian:${{ matrix.debian }}
      # Tests check that child processes end, so orphans must be reaped. Chromium needs shared memory.
      options: --init --shm-size=1g
    steps:
      # Without git, the checkout has no history, which the version number and scripts/lint use.
      - name: Install git
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: scripts/test --all
      # The lowest versions need not have wheels for a newer Python than Debian 12's.
      - if: matrix.debian == '12'
        run: tests/scan/lowest_versions.py
