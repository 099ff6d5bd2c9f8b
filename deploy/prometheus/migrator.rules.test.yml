# promtool test rules migrator.rules.test.yml
rule_files: [migrator.rules.yml]
evaluation_interval: 1m

tests:
  - name: a step is blocked, a person is asked, and another migration works
    interval: 1m
    input_series:
      - {series: 'migrator_build_info{version="v1"}', values: '1x60'}
      - {series: 'migrator_story_state{migration="payments", state="stopped"}', values: '0 0 1x30'}
      - {series: 'migrator_story_state{migration="orders", state="your-turn"}', values: '1x10 0 1x40'}
      - {series: 'migrator_story_state{migration="audit", state="working"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 2m, alertname: MigratorStopped}
      - eval_time: 3m
        alertname: MigratorStopped
        exp_alerts:
          - exp_labels: {severity: critical, migration: payments, state: stopped}
            exp_annotations:
              summary: 'Migration payments is blocked.'
              description: 'Run `migrator status payments` for the cause, and fix it. If the status asks for it, then run `migrator retry payments`.'
      - {eval_time: 20m, alertname: MigratorYourTurn}
      - eval_time: 30m
        alertname: MigratorYourTurn
        exp_alerts:
          - exp_labels: {severity: info, migration: orders, state: your-turn}
            exp_annotations:
              summary: 'Migration orders is waiting for an operator.'
              description: 'Run `migrator status orders` to see which approval or action is required.'
      - {eval_time: 30m, alertname: MigratorGone}

  - name: it waits too long, and rests where it should not
    interval: 1m
    input_series:
      - {series: 'migrator_story_state{migration="payments", state="waiting"}', values: '1x60'}
      - {series: 'migrator_waiting_for_schedule{migration="payments"}', values: '0x60'}
      - {series: 'migrator_story_state{migration="orders", state="paused"}', values: '1x60'}
      - {series: 'migrator_phase{migration="orders", phase="hybrid"}', values: '1x60'}
      - {series: 'migrator_story_state{migration="audit", state="paused"}', values: '1x60'}
      - {series: 'migrator_phase{migration="audit", phase="hybrid"}', values: '0x60'}
    alert_rule_test:
      - {eval_time: 29m, alertname: MigratorWaits}
      - eval_time: 30m
        alertname: MigratorWaits
        exp_alerts:
          - exp_labels: {severity: warning, migration: payments, state: waiting}
            exp_annotations:
              summary: 'Migration payments has been waiting for 30 minutes.'
              description: 'The migration continues automatically when the cause clears. Run `migrator status payments` for the cause.'
      - {eval_time: 14m, alertname: MigratorRestsHalfWay}
      - eval_time: 15m
        alertname: MigratorRestsHalfWay
        exp_alerts:
          - exp_labels: {severity: warning, migration: orders, state: paused}
            exp_annotations:
              summary: 'Migration orders is paused in the hybrid phase.'
              description: 'Brokers are running in two different modes. Run `migrator resume orders`, or revert the migration.'

  - name: planned downtime does not page until it becomes an outage
    interval: 1m
    input_series:
      - {series: 'migrator_canary_stall_seconds{migration="payments"}', values: '0 60 120'}
      - {series: 'migrator_severity{migration="payments",severity="critical"}', values: '0 0 1'}
    alert_rule_test:
      - {eval_time: 1m, alertname: MigratorClientsCannotWrite}
      - eval_time: 2m
        alertname: MigratorClientsCannotWrite
        exp_alerts:
          - exp_labels: {severity: critical, migration: payments}
            exp_annotations:
              summary: 'The canary cannot write to cluster payments.'
              description: 'No canary record has been acknowledged for 2m 0s. Run `migrator status payments` to see which brokers are affected.'

  - name: clients cannot write, and records are lost
    interval: 1m
    input_series:
      - {series: 'migrator_canary_stall_seconds{migration="payments"}', values: '0 0.2 15 75 0'}
      - {series: 'migrator_canary_lost_total{migration="payments"}', values: '0 0 0 2 2'}
    alert_rule_test:
      - {eval_time: 2m, alertname: MigratorClientsCannotWrite}
      - {eval_time: 2m, alertname: MigratorLostRecords}
      - eval_time: 3m
        alertname: MigratorClientsCannotWrite
        exp_alerts:
          - exp_labels: {severity: critical, migration: payments}
            exp_annotations:
              summary: 'The canary cannot write to cluster payments.'
              description: 'No canary record has been acknowledged for 1m 15s. Run `migrator status payments` to see which brokers are affected.'
      - eval_time: 3m
        alertname: MigratorLostRecords
        exp_alerts:
          - exp_labels: {severity: critical, migration: payments}
            exp_annotations:
              summary: 'Cluster payments lost acknowledged records.'
              description: '2 acknowledged canary records are missing. Do not approve another plan until you know the cause.'

  - name: the way back closes as planned, and too early
    interval: 1m
    input_series:
      - {series: 'migrator_way_back_open{migration="payments"}', values: '1x5 0x60'}
      - {series: 'migrator_phase{migration="payments", phase="finalize"}', values: '0x10 1x60'}
      - {series: 'migrator_way_back_open{migration="audit"}', values: '0x60'}
      - {series: 'migrator_phase{migration="audit", phase="initial"}', values: '1x60'}
      - {series: 'migrator_way_back_open{migration="orders"}', values: '0x60'}
      - {series: 'migrator_phase{migration="orders", phase="finalize"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 40m
        alertname: MigratorWayBackClosed
        exp_alerts:
          - exp_labels: {severity: warning, migration: orders}
            exp_annotations:
              summary: 'Migration orders cannot be reverted, although it is not finalized.'
              description: 'Run `migrator status orders --all` to see why the revert is on hold, not safe or not available.'

  - name: the service is blind, then gone, and nobody hears of it
    interval: 1m
    input_series:
      - {series: 'migrator_build_info{version="v1"}', values: '1x20'}
      - {series: 'migrator_last_round_age_seconds{migration="payments"}', values: '2x10 120 360x5'}
      - {series: 'migrator_notify_failures_total{migration="payments", receiver="pager"}', values: '0x5 1 2 3 4x60'}
    alert_rule_test:
      - {eval_time: 11m, alertname: MigratorBlind}
      - eval_time: 12m
        alertname: MigratorBlind
        exp_alerts:
          - exp_labels: {severity: critical, migration: payments}
            exp_annotations:
              summary: 'migrator has not polled cluster payments for 6m 0s.'
              description: 'The service is running, but its polls do not complete. Check the service log, and then restart the service. It resumes from its journal.'
      - {eval_time: 5m, alertname: MigratorMessagesFail}
      - eval_time: 15m
        alertname: MigratorMessagesFail
        exp_alerts:
          - exp_labels: {severity: warning, migration: payments, receiver: pager}
            exp_annotations:
              summary: 'Notifications for payments do not reach receiver pager.'
              description: 'Run `migrator service notify test payments --config migrations.yaml` to see the response of the receiver.'
      - {eval_time: 24m, alertname: MigratorGone}
      - eval_time: 35m
        alertname: MigratorGone
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: 'Prometheus has no metrics from any migrator service.'
              description: 'The service is not running, or Prometheus cannot scrape it. Kafka nodes keep running, but a node in an interrupted batch may be down. Start the service.'

  - name: a quorum elects, runs without a spare voter, and then stands still
    interval: 1m
    input_series:
      - {series: 'migrator_quorum_commits{migration="payments"}', values: '1 0 1x18 0x10'}
      - {series: 'migrator_quorum_headroom{migration="payments"}', values: '1 0x19 -1x10'}
      - {series: 'migrator_quorum_voters{migration="payments", kind="configured"}', values: '3x30'}
    alert_rule_test:
      - {eval_time: 2m, alertname: MigratorQuorumStandsStill}
      - {eval_time: 10m, alertname: MigratorQuorumThin}
      - eval_time: 17m
        alertname: MigratorQuorumThin
        exp_alerts:
          - exp_labels: {severity: warning, migration: payments}
            exp_annotations:
              summary: 'The controller quorum of payments cannot tolerate another failure.'
              description: 'Run `migrator quorum status payments` to see which controller is missing.'
      - eval_time: 23m
        alertname: MigratorQuorumStandsStill
        exp_alerts:
          - exp_labels: {severity: critical, migration: payments}
            exp_annotations:
              summary: 'The controller quorum of payments is not committing metadata.'
              description: 'Do not restart brokers or edit the voter list. Run `migrator quorum status payments` for the next step.'

  - name: an outage, a short and a lasting warning, and a pending approval
    interval: 1m
    input_series:
      - {series: 'migrator_condition{migration="payments", condition="quorum-unavailable", severity="critical"}', values: '_ 1 1 stale'}
      - {series: 'migrator_condition{migration="orders", condition="node-down", severity="warning"}', values: '1 1 stale _ 1x5'}
      - {series: 'migrator_approval_pending{migration="audit"}', values: '0 1 0'}
    alert_rule_test:
      - eval_time: 1m
        alertname: MigratorCritical
        exp_alerts:
          - exp_labels: {severity: critical, migration: payments, condition: quorum-unavailable}
            exp_annotations:
              summary: 'Cluster payments has a critical condition: quorum-unavailable.'
              description: 'Run `migrator status payments` for the cause and the required action.'
      - {eval_time: 3m, alertname: MigratorCritical}
      - {eval_time: 1m, alertname: MigratorWarning}
      - {eval_time: 5m, alertname: MigratorWarning}
      - eval_time: 6m
        alertname: MigratorWarning
        exp_alerts:
          - exp_labels: {severity: warning, migration: orders, condition: node-down}
            exp_annotations:
              summary: 'Cluster orders has a warning condition: node-down.'
              description: 'Run `migrator status orders` for the cause and the required action.'
      - eval_time: 1m
        alertname: MigratorApprovalPending
        exp_alerts:
          - exp_labels: {severity: info, migration: audit}
            exp_annotations:
              summary: 'A plan or revert of audit needs its second approval.'
              description: 'Run `migrator status audit` to see what was approved, and by whom.'
      - {eval_time: 2m, alertname: MigratorApprovalPending}

  - name: one target was never scraped, one goes down, and one is not migrator
    interval: 1m
    input_series:
      - {series: 'up{job="migrator", instance="a:8420"}', values: '0x20'}
      - {series: 'up{job="kafka", instance="b:8420"}', values: '1 1 0x18'}
      - {series: 'migrator_build_info{job="kafka", instance="b:8420"}', values: '1 1 stale'}
      - {series: 'up{job="kafka", instance="broker:7071"}', values: '0x20'}
      - {series: 'migrator_scrape_error{migration="payments"}', values: '0 1x5'}
    alert_rule_test:
      - {eval_time: 0m, alertname: MigratorTargetDown}
      - eval_time: 15m
        alertname: MigratorTargetDown
        exp_alerts:
          - exp_labels: {severity: critical, job: migrator, instance: 'a:8420'}
            exp_annotations:
              summary: 'Prometheus cannot scrape migrator at a:8420.'
              description: &down 'No other alert can fire for its clusters. Check that the service is running and that the scrape token is valid.'
          - exp_labels: {severity: critical, job: kafka, instance: 'b:8420'}
            exp_annotations:
              summary: 'Prometheus cannot scrape migrator at b:8420.'
              description: *down
      - {eval_time: 1m, alertname: MigratorMetricsIncomplete}
      - eval_time: 2m
        alertname: MigratorMetricsIncomplete
        exp_alerts:
          - exp_labels: {severity: warning, migration: payments}
            exp_annotations:
              summary: 'migrator cannot collect the metrics of payments.'
              description: 'Other alerts may not fire for this cluster. Check the service log, and run `migrator status payments`.'

  - name: a scheduled plan, a running revert and a single controller are not faults
    interval: 1m
    input_series:
      - {series: 'migrator_story_state{migration="payments", state="waiting"}', values: '1x60'}
      - {series: 'migrator_waiting_for_schedule{migration="payments"}', values: '1x60'}
      - {series: 'migrator_way_back_open{migration="orders"}', values: '0x60'}
      - {series: 'migrator_run_status{migration="orders", run_status="reverting"}', values: '1x60'}
      - {series: 'migrator_quorum_headroom{migration="audit"}', values: '0x60'}
      - {series: 'migrator_quorum_voters{migration="audit", kind="configured"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 60m, alertname: MigratorWaits}
      - {eval_time: 60m, alertname: MigratorWayBackClosed}
      - {eval_time: 60m, alertname: MigratorQuorumThin}

  - name: one notification is rejected before the first scrape, and one later
    interval: 1m
    input_series:
      - {series: 'migrator_notify_given_up_total{migration="payments", receiver="pager"}', values: '1x50 2x10'}
    alert_rule_test:
      - eval_time: 1m
        alertname: MigratorMessagesFail
        exp_alerts: &rejected
          - exp_labels: {severity: warning, migration: payments, receiver: pager}
            exp_annotations:
              summary: 'Notifications for payments do not reach receiver pager.'
              description: 'Run `migrator service notify test payments --config migrations.yaml` to see the response of the receiver.'
      - {eval_time: 45m, alertname: MigratorMessagesFail}
      - {eval_time: 55m, alertname: MigratorMessagesFail, exp_alerts: *rejected}
