# Alerts for migrator. Prometheus reads them by `rule_files`; docs/people.md says how it
# reaches /metrics. Every alert names the migration, and what to do first.
groups:
  - name: migrator
    rules:
      - alert: MigratorStopped
        expr: migrator_story_state{state="stopped"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Migration {{ $labels.migration }} has stopped and needs a person.'
          description: 'Nothing is done by itself. `migrator status {{ $labels.migration }}` says why and what to do, `migrator retry {{ $labels.migration }}` goes on.'

      - alert: MigratorYourTurn
        expr: migrator_story_state{state="your-turn"} == 1
        for: 15m
        labels: {severity: info}
        annotations:
          summary: 'Migration {{ $labels.migration }} waits for a person.'
          description: '`migrator status {{ $labels.migration }}` says for what.'

      - alert: MigratorWaits
        expr: migrator_story_state{state="waiting"} == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'Migration {{ $labels.migration }} has waited for half an hour.'
          description: 'It goes on by itself when the cause is gone, and something keeps it there: `migrator status {{ $labels.migration }}`.'

      - alert: MigratorRestsHalfWay
        expr: migrator_story_state{state="paused"} == 1 and on (migration) migrator_phase{phase="hybrid"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Migration {{ $labels.migration }} is paused with brokers in two modes.'
          description: 'This is no place to rest: `migrator resume {{ $labels.migration }}`, or go back.'

      - alert: MigratorClientsCannotWrite
        expr: migrator_canary_stall_seconds > 30
        labels: {severity: critical}
        annotations:
          summary: 'Clients of {{ $labels.migration }} cannot write.'
          description: 'migrator''s own client has not got a record through for {{ $value | humanizeDuration }}. Bring back the brokers that `migrator status {{ $labels.migration }}` names.'

      - alert: MigratorLostRecords
        expr: migrator_canary_lost_total > 0
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.migration }} lost records that it had acknowledged.'
          description: '{{ $value }} records of migrator''s own client are gone. Approve nothing more before you know why.'

      - alert: MigratorWayBackClosed
        expr: migrator_way_back_open == 0 unless on (migration) migrator_phase{phase=~"initial|finalize"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'There is no way back for {{ $labels.migration }}, before its migration was finalized.'
          description: '`migrator status {{ $labels.migration }} --all` says what closed it, in the gate way-back.'

      - alert: MigratorBlind
        expr: migrator_last_round_age_seconds > 300
        labels: {severity: critical}
        annotations:
          summary: 'migrator has not looked at {{ $labels.migration }} for {{ $value | humanizeDuration }}.'
          description: 'The service runs and its rounds do not end. Read its log, then restart it: it goes on where it was.'

      - alert: MigratorGone
        expr: absent(migrator_build_info)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'Nobody sees a migrator service.'
          description: 'It does not run, or Prometheus cannot read its /metrics. Nodes keep running as they are; a batch that was under way may have a node down. Start the service again.'

      - alert: MigratorMessagesFail
        expr: increase(migrator_notify_failures_total[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: 'Messages of {{ $labels.migration }} do not reach {{ $labels.receiver }}.'
          description: '`migrator notify test {{ $labels.migration }} --config migrations.yaml` says what the receiver answers.'

      - alert: MigratorQuorumStandsStill
        expr: migrator_quorum_commits == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The controller quorum of {{ $labels.migration }} is not seen to commit.'
          description: 'Restart no broker and edit no list of voters. `migrator quorum status {{ $labels.migration }}` says what to do.'

      - alert: MigratorQuorumThin
        expr: migrator_quorum_headroom == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The next failure of a controller stops the quorum of {{ $labels.migration }}.'
          description: '`migrator quorum status {{ $labels.migration }}` says who is missing.'
