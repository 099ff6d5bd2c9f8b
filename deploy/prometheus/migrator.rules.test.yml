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
              summary: Migration payments has stopped and needs a person.
              description: Nothing is done by itself. `migrator status payments` says why and what to do, `migrator retry payments` goes on.
      - {eval_time: 20m, alertname: MigratorYourTurn}
      - eval_time: 30m
        alertname: MigratorYourTurn
        exp_alerts:
          - exp_labels: {severity: info, migration: orders, state: your-turn}
            exp_annotations:
              summary: Migration orders waits for a person.
              description: '`migrator status orders` says for what.'
      - {eval_time: 30m, alertname: MigratorGone}

  - name: it waits too long, and rests where it should not
    interval: 1m
    input_series:
      - {series: 'migrator_story_state{migration="payments", state="waiting"}', values: '1x60'}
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
              summary: Migration payments has waited for half an hour.
              description: 'It goes on by itself when the cause is gone, and something keeps it there: `migrator status payments`.'
      - {eval_time: 14m, alertname: MigratorRestsHalfWay}
      - eval_time: 15m
        alertname: MigratorRestsHalfWay
        exp_alerts:
          - exp_labels: {severity: warning, migration: orders, state: paused}
            exp_annotations:
              summary: Migration orders is paused with brokers in two modes.
              description: 'This is no place to rest: `migrator resume orders`, or go back.'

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
              summary: Clients of payments cannot write.
              description: migrator's own client has not got a record through for 1m 15s. Bring back the brokers that `migrator status payments` names.
      - eval_time: 3m
        alertname: MigratorLostRecords
        exp_alerts:
          - exp_labels: {severity: critical, migration: payments}
            exp_annotations:
              summary: payments lost records that it had acknowledged.
              description: 2 records of migrator's own client are gone. Approve nothing more before you know why.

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
              summary: There is no way back for orders, before its migration was finalized.
              description: '`migrator status orders --all` says what closed it, in the gate way-back.'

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
              summary: migrator has not looked at payments for 6m 0s.
              description: 'The service runs and its rounds do not end. Read its log, then restart it: it goes on where it was.'
      - {eval_time: 5m, alertname: MigratorMessagesFail}
      - eval_time: 15m
        alertname: MigratorMessagesFail
        exp_alerts:
          - exp_labels: {severity: warning, migration: payments, receiver: pager}
            exp_annotations:
              summary: Messages of payments do not reach pager.
              description: '`migrator notify test payments --config migrations.yaml` says what the receiver answers.'
      - {eval_time: 24m, alertname: MigratorGone}
      - eval_time: 35m
        alertname: MigratorGone
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: Nobody sees a migrator service.
              description: It does not run, or Prometheus cannot read its /metrics. Nodes keep running as they are; a batch that was under way may have a node down. Start the service again.

  - name: a quorum elects, runs without a spare voter, and then stands still
    interval: 1m
    input_series:
      - {series: 'migrator_quorum_commits{migration="payments"}', values: '1 0 1x18 0x10'}
      - {series: 'migrator_quorum_headroom{migration="payments"}', values: '1 0x19 -1x10'}
    alert_rule_test:
      - {eval_time: 2m, alertname: MigratorQuorumStandsStill}
      - {eval_time: 10m, alertname: MigratorQuorumThin}
      - eval_time: 17m
        alertname: MigratorQuorumThin
        exp_alerts:
          - exp_labels: {severity: warning, migration: payments}
            exp_annotations:
              summary: The next failure of a controller stops the quorum of payments.
              description: '`migrator quorum status payments` says who is missing.'
      - eval_time: 23m
        alertname: MigratorQuorumStandsStill
        exp_alerts:
          - exp_labels: {severity: critical, migration: payments}
            exp_annotations:
              summary: The controller quorum of payments is not seen to commit.
              description: Restart no broker and edit no list of voters. `migrator quorum status payments` says what to do.
