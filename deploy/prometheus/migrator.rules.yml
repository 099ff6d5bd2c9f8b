# Alerts for migrator. Load this file with `rule_files`; docs/monitoring.md has the
# scrape configuration.
groups:
  - name: migrator
    rules:
      # No `for`: the service debounces conditions, and an outage must fire within 60 s.
      - alert: MigratorCritical
        expr: migrator_condition{severity="critical"} == 1
        labels: {severity: critical}
        annotations:
          summary: 'Cluster {{ $labels.migration }} has a critical condition: {{ $labels.condition }}.'
          description: 'Run `migrator status {{ $labels.migration }}` for the cause and the required action.'

      - alert: MigratorWarning
        expr: migrator_condition{severity="warning"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'Cluster {{ $labels.migration }} has a warning condition: {{ $labels.condition }}.'
          description: 'Run `migrator status {{ $labels.migration }}` for the cause and the required action.'

      - alert: MigratorApprovalPending
        expr: migrator_approval_pending == 1
        labels: {severity: info}
        annotations:
          summary: 'A plan or revert of {{ $labels.migration }} needs its second approval.'
          description: 'Run `migrator status {{ $labels.migration }}` to see what was approved, and by whom.'

      # Matches the job named migrator, and any other target that has exposed its metrics.
      - alert: MigratorTargetDown
        expr: up == 0 and on (job, instance) (up{job="migrator"} or last_over_time(migrator_build_info[1d]))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Prometheus cannot scrape migrator at {{ $labels.instance }}.'
          description: 'No other alert can fire for its clusters. Check that the service is running and that the scrape token is valid.'

      - alert: MigratorMetricsIncomplete
        expr: migrator_scrape_error == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'migrator cannot collect the metrics of {{ $labels.migration }}.'
          description: 'Other alerts may not fire for this cluster. Check the service log, and run `migrator status {{ $labels.migration }}`.'

      - alert: MigratorStopped
        expr: migrator_story_state{state="stopped"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Migration {{ $labels.migration }} is blocked.'
          description: 'Run `migrator status {{ $labels.migration }}` for the cause, and fix it. If the status asks for it, then run `migrator retry {{ $labels.migration }}`.'

      - alert: MigratorYourTurn
        expr: migrator_story_state{state="your-turn"} == 1
        for: 15m
        labels: {severity: info}
        annotations:
          summary: 'Migration {{ $labels.migration }} is waiting for an operator.'
          description: 'Run `migrator status {{ $labels.migration }}` to see which approval or action is required.'

      - alert: MigratorWaits
        expr: migrator_story_state{state="waiting"} == 1 unless ignoring (state) migrator_waiting_for_schedule == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'Migration {{ $labels.migration }} has been waiting for 30 minutes.'
          description: 'The migration continues automatically when the cause clears. Run `migrator status {{ $labels.migration }}` for the cause.'

      - alert: MigratorRestsHalfWay
        expr: migrator_story_state{state="paused"} == 1 and on (migration) migrator_phase{phase="hybrid"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Migration {{ $labels.migration }} is paused in the hybrid phase.'
          description: 'Brokers are running in two different modes. Run `migrator resume {{ $labels.migration }}`, or revert the migration.'

      - alert: MigratorClientsCannotWrite
        # Downtime that the approved plan announced is not critical.
        expr: migrator_canary_stall_seconds > 30 unless ignoring (severity) migrator_severity{severity="critical"} == 0
        labels: {severity: critical}
        annotations:
          summary: 'The canary cannot write to cluster {{ $labels.migration }}.'
          description: 'No canary record has been acknowledged for {{ $value | humanizeDuration }}. Run `migrator status {{ $labels.migration }}` to see which brokers are affected.'

      - alert: MigratorLostRecords
        expr: migrator_canary_lost_total > 0
        labels: {severity: critical}
        annotations:
          summary: 'Cluster {{ $labels.migration }} lost acknowledged records.'
          description: '{{ $value }} acknowledged canary records are missing. Do not approve another plan until you know the cause.'

      - alert: MigratorWayBackClosed
        expr: migrator_way_back_open == 0 unless on (migration) (migrator_phase{phase=~"initial|finalize"} == 1 or migrator_run_status{run_status="reverting"} == 1)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Migration {{ $labels.migration }} cannot be reverted, although it is not finalized.'
          description: 'Run `migrator status {{ $labels.migration }} --all` to see why the revert is on hold, not safe or not available.'

      - alert: MigratorBlind
        expr: migrator_last_round_age_seconds > 300
        labels: {severity: critical}
        annotations:
          summary: 'migrator has not polled cluster {{ $labels.migration }} for {{ $value | humanizeDuration }}.'
          description: 'The service is running, but its polls do not complete. Check the service log, and then restart the service. It resumes from its journal.'

      - alert: MigratorGone
        expr: absent(migrator_build_info)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'Prometheus has no metrics from any migrator service.'
          description: 'The service is not running, or Prometheus cannot scrape it. Kafka nodes keep running, but a node in an interrupted batch may be down. Start the service.'

      - alert: MigratorMessagesFail
        # A rejected notification fails only once, possibly before the first scrape.
        expr: increase(migrator_notify_failures_total[30m]) > 2 or increase(migrator_notify_given_up_total[30m]) > 0 or (migrator_notify_given_up_total > 0 unless migrator_notify_given_up_total offset 30m)
        labels: {severity: warning}
        annotations:
          summary: 'Notifications for {{ $labels.migration }} do not reach receiver {{ $labels.receiver }}.'
          description: 'Run `migrator service notify test {{ $labels.migration }} --config migrations.yaml` to see the response of the receiver.'

      - alert: MigratorQuorumStandsStill
        expr: migrator_quorum_commits == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The controller quorum of {{ $labels.migration }} is not committing metadata.'
          description: 'Do not restart brokers or edit the voter list. Run `migrator quorum status {{ $labels.migration }}` for the next step.'

      - alert: MigratorQuorumThin
        # A quorum of one or two voters has no headroom even when it is healthy.
        expr: migrator_quorum_headroom == 0 unless ignoring (kind) migrator_quorum_voters{kind="configured"} < 3
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The controller quorum of {{ $labels.migration }} cannot tolerate another failure.'
          description: 'Run `migrator quorum status {{ $labels.migration }}` to see which controller is missing.'
