# Unit tests for promtool. Each alert must fire for the job "bad" after a delay, and never for the job "good". Each
# series has one sample per minute.
rule_files: [../../../../conf/monitoring/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="bad",instance="a"}', values: 1 0+0x60}
      - {series: 'cairn_ready{job="bad",instance="a"}', values: 1 stale}
      - {series: 'up{job="good",instance="a"}', values: 0+0x60}
    alert_rule_test:
      - {alertname: CairnPeerDown, eval_time: 4m, exp_alerts: []}
      - alertname: CairnPeerDown
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: a is unreachable.
              runbook: docs/reference/alerts.md#cairnpeerdown

  - interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{job="bad",instance="a"}', values: 0+0x60}
      - {series: 'cairn_ready{job="bad",instance="a"}', values: 0+0x60}
      - {series: 'etcd_server_has_leader{job="good",instance="a"}', values: 1+0x60}
      - {series: 'cairn_ready{job="good",instance="a"}', values: 1+0x60}
    alert_rule_test:
      - {alertname: CairnNoLeader, eval_time: 0m, exp_alerts: []}
      - alertname: CairnNoLeader
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: critical}
            exp_annotations:
              summary: a has no leader.
              runbook: docs/reference/alerts.md#cairnnoleader

  - interval: 1m
    input_series:
      - {series: 'cairn_tolerated_failures{job="bad",instance="a"}', values: 0+0x60}
      - {series: 'cairn_ready{job="bad",instance="a"}', values: 1+0x60}
      - {series: 'cairn_ready{job="bad",instance="b"}', values: 1+0x60}
      - {series: 'cairn_tolerated_failures{job="good",instance="a"}', values: 0+0x60}
      - {series: 'cairn_ready{job="good",instance="a"}', values: 1+0x60}
    alert_rule_test:
      - {alertname: CairnNoFailureTolerated, eval_time: 9m, exp_alerts: []}
      - alertname: CairnNoFailureTolerated
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: bad, severity: critical}
            exp_annotations:
              summary: bad loses its quorum if one more voter fails.
              runbook: docs/reference/alerts.md#cairnnofailuretolerated

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="member_out_of_sync",job="bad",instance="a"}', values: 1+0x60}
      - {series: 'cairn_finding{rule="member_out_of_sync",job="good",instance="a"}', values: 0+0x60}
    alert_rule_test:
      - {alertname: CairnMemberOutOfSync, eval_time: 9m, exp_alerts: []}
      - alertname: CairnMemberOutOfSync
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: A member led by a cannot accept new entries.
              runbook: docs/reference/alerts.md#cairnmemberoutofsync

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="disk_stalled",job="bad",instance="a"}', values: 1+0x60}
      - {series: 'cairn_finding{rule="disk_stalled",job="good",instance="a"}', values: 0+0x60}
    alert_rule_test:
      - {alertname: CairnDiskStalled, eval_time: 0m, exp_alerts: []}
      - alertname: CairnDiskStalled
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: critical}
            exp_annotations:
              summary: The disk of a does not respond.
              runbook: docs/reference/alerts.md#cairndiskstalled

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="disk_slow",job="bad",instance="a"}', values: 1+0x60}
      - {series: 'cairn_finding{rule="disk_slow",job="good",instance="a"}', values: 0+0x60}
    alert_rule_test:
      - {alertname: CairnDiskSlow, eval_time: 4m, exp_alerts: []}
      - alertname: CairnDiskSlow
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: The disk of a is slow to sync.
              runbook: docs/reference/alerts.md#cairndiskslow

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="apply_stalled",job="bad",instance="a"}', values: 1+0x60}
      - {series: 'cairn_finding{rule="apply_stalled",job="good",instance="a"}', values: 0+0x60}
    alert_rule_test:
      - {alertname: CairnApplyStalled, eval_time: 0m, exp_alerts: []}
      - alertname: CairnApplyStalled
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: critical}
            exp_annotations:
              summary: a has stopped applying committed entries.
              runbook: docs/reference/alerts.md#cairnapplystalled

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="snapshot_no_space",job="bad",instance="a"}', values: 1+0x60}
      - {series: 'cairn_finding{rule="snapshot_no_space",job="good",instance="a"}', values: 0+0x60}
    alert_rule_test:
      - {alertname: CairnNoSpaceForSnapshot, eval_time: 0m, exp_alerts: []}
      - alertname: CairnNoSpaceForSnapshot
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: a has no space for the snapshot that it needs.
              runbook: docs/reference/alerts.md#cairnnospaceforsnapshot

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="snapshot_failed",job="bad",instance="a"}', values: 1+0x60}
      - {series: 'cairn_finding{rule="snapshot_failed",job="good",instance="a"}', values: 0+0x60}
    alert_rule_test:
      - {alertname: CairnSnapshotFetchFailing, eval_time: 4m, exp_alerts: []}
      - alertname: CairnSnapshotFetchFailing
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: a keeps failing to fetch the snapshot that it needs.
              runbook: docs/reference/alerts.md#cairnsnapshotfetchfailing

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="lagging",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="lagging",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - {alertname: CairnPeerLagging, eval_time: 4m, exp_alerts: []}
      - alertname: CairnPeerLagging
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: a is far behind the leader.
              runbook: docs/reference/alerts.md#cairnpeerlagging

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="snapshots_failing",job="bad",instance="a"}', values: 1+0x60}
      - {series: 'cairn_snapshot_failing{cause="permission",job="bad",instance="a"}', values: 1+0x60}
      - {series: 'cairn_snapshot_failing{cause="disk_full",job="bad",instance="a"}', values: 0+0x60}
      - {series: 'cairn_finding{rule="snapshots_failing",job="good",instance="a"}', values: 0+0x60}
    alert_rule_test:
      - {alertname: CairnSnapshotsFailing, eval_time: 0m, exp_alerts: []}
      - alertname: CairnSnapshotsFailing
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, cause: permission, severity: critical}
            exp_annotations:
              summary: a cannot take snapshots (permission).
              runbook: docs/reference/alerts.md#cairnsnapshotsfailing

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="raft_log_almost_full",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="raft_log_almost_full",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - {alertname: CairnRaftLogAlmostFull, eval_time: 9m, exp_alerts: []}
      - alertname: CairnRaftLogAlmostFull
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: The Raft log of a is close to its size limit.
              runbook: docs/reference/alerts.md#cairnraftlogalmostfull

  - interval: 1m
    input_series:
      - {series: 'cairn_snapshot_age_seconds{job="bad",instance="a"}', values: 7201+60x60}
      - {series: 'etcd_debugging_mvcc_current_revision{job="bad",instance="a"}', values: 1+1x60}
      - {series: 'cairn_snapshot_age_seconds{job="good",instance="a"}', values: 7201+60x60}
      - {series: 'etcd_debugging_mvcc_current_revision{job="good",instance="a"}', values: 1+0x60}
    alert_rule_test:
      - {alertname: CairnSnapshotOverdue, eval_time: 44m, exp_alerts: []}
      - alertname: CairnSnapshotOverdue
        eval_time: 47m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: a has changes, but no recent snapshot.
              runbook: docs/reference/alerts.md#cairnsnapshotoverdue

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="disk_low",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="disk_low",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - {alertname: CairnDiskLow, eval_time: 4m, exp_alerts: []}
      - alertname: CairnDiskLow
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: The disk of a is filling up.
              runbook: docs/reference/alerts.md#cairndisklow

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="quota_almost_used",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="quota_almost_used",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - {alertname: CairnQuotaAlmostUsed, eval_time: 9m, exp_alerts: []}
      - alertname: CairnQuotaAlmostUsed
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: The store of a is close to its quota.
              runbook: docs/reference/alerts.md#cairnquotaalmostused

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="backup_overdue",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="backup_overdue",job="good",instance="a"}', values: 0+0x200}
      - {series: 'cairn_finding{rule="backup_overdue",job="good",instance="lagging"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="backup_overdue",job="bad",instance="stuck"}', values: NaN+0x200}
    alert_rule_test:
      - {alertname: CairnBackupOverdue, eval_time: 9m, exp_alerts: []}
      - alertname: CairnBackupOverdue
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: Two backups of bad were missed.
              runbook: docs/reference/alerts.md#cairnbackupoverdue

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="archive_behind",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="archive_behind",job="good",instance="a"}', values: 0+0x200}
      - {series: 'cairn_finding{rule="archive_behind",job="good",instance="lagging"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="archive_behind",job="bad",instance="stuck"}', values: NaN+0x200}
    alert_rule_test:
      - {alertname: CairnArchiveBehind, eval_time: 4m, exp_alerts: []}
      - alertname: CairnArchiveBehind
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: The archive of bad is more than a minute behind.
              runbook: docs/reference/alerts.md#cairnarchivebehind

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="check_overdue",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="check_overdue",job="good",instance="a"}', values: 0+0x200}
      - {series: 'cairn_finding{rule="check_overdue",job="good",instance="lagging"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="check_overdue",job="bad",instance="stuck"}', values: NaN+0x200}
    alert_rule_test:
      - {alertname: CairnCheckOverdue, eval_time: 179m, exp_alerts: []}
      - alertname: CairnCheckOverdue
        eval_time: 182m
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: The data of bad has had no full check for two intervals.
              runbook: docs/reference/alerts.md#cairncheckoverdue

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="damaged",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="damaged",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - alertname: CairnStoreDamaged
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: critical}
            exp_annotations:
              summary: a has corrupt data and no other member to repair it from.
              runbook: docs/reference/alerts.md#cairnstoredamaged

  - interval: 1m
    input_series:
      - {series: 'cairn_corrupt_alarm{job="bad",instance="a"}', values: 1+0x10}
      - {series: 'cairn_corrupt_alarm{job="good",instance="a"}', values: 0+0x10}
    alert_rule_test:
      - {alertname: CairnDataDisputed, eval_time: 0m, exp_alerts: []}
      - alertname: CairnDataDisputed
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: bad, severity: critical}
            exp_annotations:
              summary: Peers of bad have different data, so writes are rejected.
              runbook: docs/reference/alerts.md#cairndatadisputed

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="certificate_expiring",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="certificate_expiring",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - {alertname: CairnCertificateExpiring, eval_time: 9m, exp_alerts: []}
      - alertname: CairnCertificateExpiring
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: A certificate of a is due for renewal.
              runbook: docs/reference/alerts.md#cairncertificateexpiring

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="tls_reload_failed",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="tls_reload_failed",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - {alertname: CairnTlsReloadFailed, eval_time: 9m, exp_alerts: []}
      - alertname: CairnTlsReloadFailed
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: a cannot reload a TLS file.
              runbook: docs/reference/alerts.md#cairntlsreloadfailed

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="repaired",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="repaired",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - alertname: CairnPeerRepaired
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: a has repaired corrupt data. Check its disk and memory.
              runbook: docs/reference/alerts.md#cairnpeerrepaired

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="clock_skewed",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="clock_skewed",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - {alertname: CairnClockSkewed, eval_time: 9m, exp_alerts: []}
      - alertname: CairnClockSkewed
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: The clock of a differs from the cluster's time.
              runbook: docs/reference/alerts.md#cairnclockskewed

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="machine_suspended",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="machine_suspended",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - alertname: CairnMachineSuspended
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, severity: critical}
            exp_annotations:
              summary: The state machine of bad is not running.
              runbook: docs/reference/alerts.md#cairnmachinesuspended

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="machine_stalled",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="machine_stalled",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - alertname: CairnMachineStalled
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: critical}
            exp_annotations:
              summary: a is not applying entries, because its state machine has stalled.
              runbook: docs/reference/alerts.md#cairnmachinestalled

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="machine_nondeterministic",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="machine_nondeterministic",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - alertname: CairnMachineNondeterministic
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: The state machine gave different results on a and another member.
              runbook: docs/reference/alerts.md#cairnmachinenondeterministic

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="timer_dropped",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="timer_dropped",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - alertname: CairnTimerDropped
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: A timer of the state machine of bad has failed.
              runbook: docs/reference/alerts.md#cairntimerdropped

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="time_stands_still",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="time_stands_still",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - alertname: CairnTimeStandsStill
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: The cluster time of bad has stalled, so timers and retention by age are delayed.
              runbook: docs/reference/alerts.md#cairntimestandsstill

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="overdue_held",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_finding{rule="overdue_held",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - alertname: CairnOverdueHeld
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: Overdue timers or retention of bad are paused.
              runbook: docs/reference/alerts.md#cairnoverdueheld

  - interval: 1m
    input_series:
      - {series: 'cairn_cursor_needs_reset{cursor="billing",job="bad",instance="a"}', values: 1+0x200}
      - {series: 'cairn_cursor_needs_reset{cursor="billing",job="good",instance="a"}', values: 0+0x200}
    alert_rule_test:
      - alertname: CairnCursorNeedsReset
        eval_time: 3m
        exp_alerts:
          - exp_labels: {cursor: billing, job: bad, severity: warning}
            exp_annotations:
              summary: The cursor billing of bad has missed records.
              runbook: docs/reference/alerts.md#cairncursorneedsreset

  - interval: 1m
    input_series:
      - {series: 'cairn_ready{job="bad",instance="a"}', values: 1 stale}
      - {series: 'cairn_ready{job="good",instance="a"}', values: 1+0x60}
      - {series: 'cairn_ready{job="good",instance="b"}', values: 1 stale}
    alert_rule_test:
      - {alertname: CairnClusterDown, eval_time: 0m, exp_alerts: []}
      - alertname: CairnClusterDown
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: bad, severity: critical}
            exp_annotations:
              summary: No peer of bad serves clients.
              runbook: docs/reference/alerts.md#cairnclusterdown

  - interval: 1m
    input_series:
      - {series: 'process_start_time_seconds{job="bad",instance="a"}', values: 1+1x60}
      - {series: 'cairn_ready{job="bad",instance="a"}', values: 1+0x60}
      - {series: 'process_start_time_seconds{job="good",instance="a"}', values: 1 2 3+0x60}
      - {series: 'cairn_ready{job="good",instance="a"}', values: 1+0x60}
    alert_rule_test:
      - {alertname: CairnPeerRestarting, eval_time: 0m, exp_alerts: []}
      - alertname: CairnPeerRestarting
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: a keeps restarting.
              runbook: docs/reference/alerts.md#cairnpeerrestarting

  - interval: 1m
    input_series:
      - {series: 'etcd_server_leader_changes_seen_total{job="bad",instance="a"}', values: 0+1x60}
      - {series: 'cairn_ready{job="bad",instance="a"}', values: 1+0x60}
      - {series: 'etcd_server_leader_changes_seen_total{job="good",instance="a"}', values: 0+1x3 3+0x60}
      - {series: 'cairn_ready{job="good",instance="a"}', values: 1+0x60}
    alert_rule_test:
      - {alertname: CairnFrequentLeaderChanges, eval_time: 0m, exp_alerts: []}
      - alertname: CairnFrequentLeaderChanges
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: The leader of bad changes frequently.
              runbook: docs/reference/alerts.md#cairnfrequentleaderchanges

  - interval: 1m
    input_series:
      - {series: 'cairn_nospace_alarm{job="bad",instance="a"}', values: 1+0x60}
      - {series: 'cairn_nospace_alarm{job="good",instance="a"}', values: 0+0x60}
    alert_rule_test:
      - {alertname: CairnWritesRejected, eval_time: 0m, exp_alerts: []}
      - alertname: CairnWritesRejected
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, severity: critical}
            exp_annotations:
              summary: bad is out of space, and rejects writes that add data.
              runbook: docs/reference/alerts.md#cairnwritesrejected

  - interval: 1m
    input_series:
      - {series: 'cairn_certificate_days_left{port="peer",job="bad",instance="a"}', values: -1+0x60}
      - {series: 'cairn_certificate_days_left{port="peer",job="good",instance="a"}', values: 1+0x60}
    alert_rule_test:
      - {alertname: CairnCertificateExpired, eval_time: 0m, exp_alerts: []}
      - alertname: CairnCertificateExpired
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: critical}
            exp_annotations:
              summary: A certificate or a trusted CA of a has expired.
              runbook: docs/reference/alerts.md#cairncertificateexpired

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="spare_used",job="bad",instance="a"}', values: 1+0x1500}
      - {series: 'cairn_finding{rule="spare_used",job="good",instance="a"}', values: 0+0x1500}
    alert_rule_test:
      - {alertname: CairnSpareUsed, eval_time: 0m, exp_alerts: []}
      - alertname: CairnSpareUsed
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: The last spare of bad has replaced a voter.
              runbook: docs/reference/alerts.md#cairnspareused

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="preferred_not_leading",job="bad",instance="a"}', values: 1+0x1500}
      - {series: 'cairn_finding{rule="preferred_not_leading",job="good",instance="a"}', values: 0+0x1500}
    alert_rule_test:
      - {alertname: CairnPreferredNotLeading, eval_time: 0m, exp_alerts: []}
      - alertname: CairnPreferredNotLeading
        eval_time: 17m
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: The preferred voter of bad does not lead.
              runbook: docs/reference/alerts.md#cairnpreferrednotleading

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="quorum_in_one_zone",job="bad",instance="a"}', values: 1+0x1500}
      - {series: 'cairn_finding{rule="quorum_in_one_zone",job="good",instance="a"}', values: 0+0x1500}
    alert_rule_test:
      - {alertname: CairnQuorumInOneZone, eval_time: 0m, exp_alerts: []}
      - alertname: CairnQuorumInOneZone
        eval_time: 17m
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: The loss of one zone would stop bad.
              runbook: docs/reference/alerts.md#cairnquoruminonezone

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="learner_behind",job="bad",instance="a"}', values: 1+0x1500}
      - {series: 'cairn_finding{rule="learner_behind",job="good",instance="a"}', values: 0+0x1500}
    alert_rule_test:
      - {alertname: CairnLearnerBehind, eval_time: 0m, exp_alerts: []}
      - alertname: CairnLearnerBehind
        eval_time: 17m
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: A learner of bad is more than 30 seconds behind.
              runbook: docs/reference/alerts.md#cairnlearnerbehind

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="takeover_stuck",job="bad",instance="a"}', values: 1+0x1500}
      - {series: 'cairn_finding{rule="takeover_stuck",job="good",instance="a"}', values: 0+0x1500}
    alert_rule_test:
      - {alertname: CairnTakeoverStuck, eval_time: 0m, exp_alerts: []}
      - alertname: CairnTakeoverStuck
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, severity: critical}
            exp_annotations:
              summary: A spare of bad cannot replace a voter that is down.
              runbook: docs/reference/alerts.md#cairntakeoverstuck

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="maintenance_forgotten",job="bad",instance="a"}', values: 1+0x1500}
      - {series: 'cairn_finding{rule="maintenance_forgotten",job="good",instance="a"}', values: 0+0x1500}
    alert_rule_test:
      - {alertname: CairnMaintenanceForgotten, eval_time: 0m, exp_alerts: []}
      - alertname: CairnMaintenanceForgotten
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: A member of bad has been under maintenance for six hours.
              runbook: docs/reference/alerts.md#cairnmaintenanceforgotten

  - interval: 1m
    input_series:
      - {series: 'cairn_finding{rule="upgrade_not_finalized",job="bad",instance="a"}', values: 1+0x1500}
      - {series: 'cairn_finding{rule="upgrade_not_finalized",job="good",instance="a"}', values: 0+0x1500}
    alert_rule_test:
      - {alertname: CairnUpgradeNotFinalized, eval_time: 0m, exp_alerts: []}
      - alertname: CairnUpgradeNotFinalized
        eval_time: 1445m
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: All peers of bad have been upgraded, but the upgrade is not finalized.
              runbook: docs/reference/alerts.md#cairnupgradenotfinalized

  # An outage stays reported after the last scrape has left the window of one day.
  - interval: 1m
    input_series:
      - {series: 'up{job="bad",instance="a"}', values: 1 0+0x1600}
      - {series: 'cairn_ready{job="bad",instance="a"}', values: 1 stale}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 1550m, exp_samples: [{labels: '{}', value: 2}]}

  - interval: 1m
    input_series:
      - {series: 'cairn_cursor_lag_seconds{cursor="billing",job="bad",instance="a"}', values: 700+0x60}
      - {series: 'cairn_cursor_lag_seconds{cursor="billing",job="good",instance="a"}', values: 30+0x60}
    alert_rule_test:
      - alertname: CairnConsumerLagging
        eval_time: 7m
        exp_alerts:
          - exp_labels: {cursor: billing, job: bad, severity: warning}
            exp_annotations:
              summary: The cursor billing of bad is more than ten minutes behind.
              runbook: docs/reference/alerts.md#cairnconsumerlagging

  - interval: 1m
    input_series:
      - {series: 'cairn_cursor_blocked{cursor="billing",job="bad",instance="a"}', values: 0 0 1+0x60}
      - {series: 'cairn_cursor_blocked{cursor="billing",job="good",instance="a"}', values: 0+0x60}
    alert_rule_test:
      - alertname: CairnConsumerBlocked
        eval_time: 4m
        exp_alerts:
          - exp_labels: {cursor: billing, job: bad, severity: warning}
            exp_annotations:
              summary: The consumer of the cursor billing of bad is blocked.
              runbook: docs/reference/alerts.md#cairnconsumerblocked

  - interval: 1m
    input_series:
      - {series: 'cairn_queue_without_workers{cursor="mail",job="bad",instance="a"}', values: 1+0x10}
      - {series: 'cairn_queue_without_workers{cursor="mail",job="good",instance="a"}', values: 0+0x10}
    alert_rule_test:
      - alertname: CairnQueueWithoutWorkers
        eval_time: 7m
        exp_alerts:
          - exp_labels: {cursor: mail, job: bad, severity: warning}
            exp_annotations:
              summary: The queue mail of bad has jobs, but no worker.
              runbook: docs/reference/alerts.md#cairnqueuewithoutworkers

  - interval: 1m
    input_series:
      - {series: 'cairn_cursor_dead_letters{cursor="billing",job="bad",instance="a"}', values: 0 0 1+0x60}
      - {series: 'cairn_cursor_dead_letters{cursor="billing",job="good",instance="a"}', values: 5+0x60}
    alert_rule_test:
      - alertname: CairnDeadLetters
        eval_time: 5m
        exp_alerts:
          - exp_labels: {cursor: billing, job: bad, severity: warning}
            exp_annotations:
              summary: The consumer of the cursor billing of bad has given up on records.
              runbook: docs/reference/alerts.md#cairndeadletters
