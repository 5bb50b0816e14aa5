# The suites that take too long to run for every change.
name: scheduled
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        suite: [fault, ui-test, fuzz, soak]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: make ${{ matrix.suite }} FUZZTIME=2m
        env:
          TMPDIR: ${{ runner.temp }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: ${{ matrix.suite }}
          path: |
            ${{ runner.temp }}/wheelwright-*/**/*.log
            test/ui/pictures
            **/testdata/fuzz
