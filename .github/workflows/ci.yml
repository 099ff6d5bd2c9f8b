name: CI
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "0 1 * * *"
  workflow_dispatch:
    inputs:
      since:
        description: Run the groups that the change since this commit affects
        default: origin/main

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

  # Start this job once near the end of a change. At night, it runs the groups that are due on main,
  # which for a release candidate is all of them.
  # Its runner is root on its host, so pull requests do not start it.
  suites:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: [self-hosted, suites]
    concurrency: suites
    timeout-minutes: 900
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
          path: .lab/results.json
          key: suites-${{ hashFiles('test/nightly/results.json') }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: suites-${{ hashFiles('test/nightly/results.json') }}-
      - run: make affected SINCE="$SINCE"
        env:
          SINCE: ${{ inputs.since }}
      - if: always()
        uses: actions/cache/save@v4
        with:
          path: .lab/results.json
          key: ${{ steps.results.outputs.cache-primary-key }}
      - if: always()
        uses: actions/upload-artifact@v4
        with: {name: results, path: .lab/results.json, include-hidden-files: true}
