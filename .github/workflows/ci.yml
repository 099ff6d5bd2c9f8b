name: CI
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "0 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    container:
      image: golang:1.26-bookworm
      options: --init --shm-size=1g # the tests kill processes, whose children must be reaped
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with: {persist-credentials: false}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run

  vulnerabilities:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
        with: {persist-credentials: false}
      - uses: actions/setup-go@v5
        with: {go-version: "1.26", check-latest: true}
      - run: make vuln

  # Runs the stalest long suites. Their runner is root on its host, so pull requests do not start them.
  suites:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: [self-hosted, suites]
    concurrency: suites
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the suites build earlier releases
          persist-credentials: false
      - uses: actions/setup-go@v5
        with: {go-version: "1.26", check-latest: true, cache: false}
      - name: Restore the results of the previous run
        id: results
        uses: actions/cache/restore@v4
        with:
          path: test/nightly/results.json
          key: suites-${{ hashFiles('test/nightly/results.json') }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: suites-${{ hashFiles('test/nightly/results.json') }}-
      - run: make nightly BUDGET=4h
      - if: always()
        uses: actions/cache/save@v4
        with:
          path: test/nightly/results.json
          key: ${{ steps.results.outputs.cache-primary-key }}
      - if: always()
        uses: actions/upload-artifact@v4
        with: {name: results, path: test/nightly/results.json}
