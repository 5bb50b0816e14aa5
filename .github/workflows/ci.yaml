# What has to pass before a change lands is in .ci/run, so that it runs anywhere. The other jobs add what 'make test-all' runs beyond it.
name: ci
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
permissions:
  contents: read
jobs:
  run:
    name: ${{ matrix.name }}
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: run, command: .ci/run }
          - { name: race, command: make test-race }
          - { name: poll, command: make e2e-poll }
          - { name: interrupt, command: make e2e-interrupt }
    env:
      COUNT: 1 # the restored Go cache has test results too
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade test and the compatibility check build released commits
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
          cache: false # it would give all jobs the cache of the one that finishes first
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/go-build
            ~/go/pkg/mod
          key: go-${{ runner.os }}-${{ matrix.name }}-${{ hashFiles('**/go.mod', '**/go.sum', 'Makefile') }}
      # The programs of the control plane and of the latest release.
      - uses: actions/cache@v4
        with:
          path: ~/.cache/wheelwright
          key: wheelwright-${{ runner.os }}-${{ matrix.name }}-${{ hashFiles('fleet/controlplane/**', 'fleet/build/*.go', 'go.sum', 'test/internal/released/released.go') }}
      - run: ${{ matrix.command }}
