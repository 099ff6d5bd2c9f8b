# .github/workflows/rehearse.yml: a rehearsal on staging each week and on demand.
# The runner needs migrator and access to the staging nodes. Use one permanent host,
# not a container: the journal and a canceled rehearsal must outlive the job.
name: Rehearse the migration to KRaft
on:
  workflow_dispatch:
    inputs:
      arguments: {description: "for migrator rehearse", default: "--then-revert"}
  schedule:
    - cron: "0 3 * * 1"

concurrency: {group: staging-rehearsal, cancel-in-progress: false} # one at a time
permissions: {contents: read, checks: write} # the last step shows its cases as a check

jobs:
  rehearse:
    runs-on: [self-hosted, staging]
    timeout-minutes: 360
    env:
      REHEARSAL_CONFIG: staging.yaml
      REHEARSAL_NAME: staging
    steps:
      - uses: actions/checkout@v4
      - name: Rehearse
        run: exec docs/ci/rehearse.sh $ARGUMENTS
        env:
          # Passed as a variable to prevent shell injection.
          ARGUMENTS: ${{ github.event_name == 'schedule' && '--then-revert' || inputs.arguments }}
          # Secrets that staging.yaml reads with {env: NAME}, such as:
          # KAFKA_PASSWORD: ${{ secrets.STAGING_KAFKA_PASSWORD }}
      - name: Wait until a canceled rehearsal has stopped
        if: always()
        run: docs/ci/rehearse.sh --wait
      - name: Keep report and evidence
        if: always()
        uses: actions/upload-artifact@v4
        with: {name: rehearsal, path: rehearsal/, retention-days: 90}
      - name: Show gates and steps
        if: always()
        uses: mikepenz/action-junit-report@v5
        with: {report_paths: rehearsal/junit.xml}
