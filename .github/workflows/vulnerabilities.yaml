# Reports known vulnerabilities in code that the programs can reach. It is separate from ci, because its result changes without a commit.
name: vulnerabilities
on:
  pull_request:
    paths: [go.mod, go.sum]
  schedule:
    - cron: "43 3 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  govulncheck:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: "1.26" # with the latest patches, as in releases
          check-latest: true
      - run: go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 -tags kustomize_disable_go_plugin_support ./cmd/...
