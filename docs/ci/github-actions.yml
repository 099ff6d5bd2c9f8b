# .github/workflows/rehearse.yml: a rehearsal on staging each week and on demand.
# The runner needs migrator and access to the staging nodes.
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
    # GitHub kills a cancelled job after about ten seconds, and a broker that was
    # being restarted can stay down. Run the job again immediately: it starts the broker
    # and continues.
    steps:
      - uses: actions/checkout@v4
      - name: Rehearse
        run: docs/ci/rehearse.sh $ARGUMENTS
        env:
          # Passed as a variable to prevent shell injection.
          ARGUMENTS: ${{ github.event_name == 'schedule' && '--then-revert' || inputs.arguments }}
          REHEARSAL_CONFIG: staging.yaml
          REHEARSAL_NAME: staging
          REHEARSAL_DATA: /var/lib/migrator/staging-rehearsal # must persist between jobs
          # Secrets that staging.yaml reads with {env: NAME}, such as:
          # KAFKA_PASSWORD: ${{ secrets.STAGING_KAFKA_PASSWORD }}
      - name: Keep report and evidence
        if: always()
        uses: actions/upload-artifact@v4
        with: {name: rehearsal, path: rehearsal/, retention-days: 90}
      - name: Show gates and steps
        if: always()
        uses: mikepenz/action-junit-report@v5
        with: {report_paths: rehearsal/junit.xml}
