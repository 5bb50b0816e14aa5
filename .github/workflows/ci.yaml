# What has to pass before a change lands is in .ci/run, so that it runs anywhere.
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
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade test and the compatibility check build released commits
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      # The control planes of the tests are compiled once, and again when their modules change.
      - uses: actions/cache@v4
        with:
          path: ~/.cache/wheelwright
          key: wheelwright-${{ runner.os }}-${{ hashFiles('fleet/controlplane/**', 'go.sum') }}
      - run: .ci/run
