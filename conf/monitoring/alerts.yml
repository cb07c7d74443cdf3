# Prometheus alert rules for Cairn. The peers of a cluster must share the label job, and on Kubernetes also namespace.
#
# Rules that use etcd's metric names include "and cairn_ready", so that they do not fire for an etcd cluster that the
# same Prometheus scrapes.
#
# A rule about a missing peer refers to its own alert, so that it keeps firing when the last scrape is a day old.
#
# Each peer evaluates its own health and exports the result as cairn_finding. `cairn doctor` and the status page show
# the same findings. An alert about an overdue backup or check fires only if all peers report it, because a lagging peer
# may not know of the latest one. A peer that abstains exports NaN.
groups:
  - name: cairn
    rules:
      - alert: CairnPeerDown
        expr: up == 0 and on (job, instance) (last_over_time(cairn_ready[1d]) or ALERTS{alertname="CairnPeerDown"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is unreachable."
          runbook: docs/reference/alerts.md#cairnpeerdown

      - alert: CairnNoLeader
        expr: etcd_server_has_leader == 0 and cairn_ready
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader."
          runbook: docs/reference/alerts.md#cairnnoleader

      - alert: CairnNoFailureTolerated
        expr: max by (namespace, job) (cairn_tolerated_failures) == 0 and count by (namespace, job) (cairn_ready) > 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} loses its quorum if one more voter fails."
          runbook: docs/reference/alerts.md#cairnnofailuretolerated

      - alert: CairnMemberOutOfSync
        expr: max without (rule) (cairn_finding{rule="member_out_of_sync"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A member led by {{ $labels.instance }} cannot accept new entries."
          runbook: docs/reference/alerts.md#cairnmemberoutofsync

      - alert: CairnDiskStalled
        expr: max without (rule) (cairn_finding{rule="disk_stalled"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} does not respond."
          runbook: docs/reference/alerts.md#cairndiskstalled

      - alert: CairnDiskSlow
        expr: max without (rule) (cairn_finding{rule="disk_slow"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is slow to sync."
          runbook: docs/reference/alerts.md#cairndiskslow

      - alert: CairnApplyStalled
        expr: max without (rule) (cairn_finding{rule="apply_stalled"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has stopped applying committed entries."
          runbook: docs/reference/alerts.md#cairnapplystalled

      - alert: CairnNoSpaceForSnapshot
        expr: max without (rule) (cairn_finding{rule="snapshot_no_space"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no space for the snapshot that it needs."
          runbook: docs/reference/alerts.md#cairnnospaceforsnapshot

      - alert: CairnSnapshotFetchFailing
        expr: max without (rule) (cairn_finding{rule="snapshot_failed"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps failing to fetch the snapshot that it needs."
          runbook: docs/reference/alerts.md#cairnsnapshotfetchfailing

      - alert: CairnPeerLagging
        expr: max without (rule) (cairn_finding{rule="lagging"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is far behind the leader."
          runbook: docs/reference/alerts.md#cairnpeerlagging

      - alert: CairnRaftLogAlmostFull
        expr: max without (rule) (cairn_finding{rule="raft_log_almost_full"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The Raft log of {{ $labels.instance }} is close to its size limit."
          runbook: docs/reference/alerts.md#cairnraftlogalmostfull

      - alert: CairnSnapshotsFailing
        expr: cairn_snapshot_failing == 1 and ignoring (cause, rule) cairn_finding{rule="snapshots_failing"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot take snapshots ({{ $labels.cause }})."
          runbook: docs/reference/alerts.md#cairnsnapshotsfailing

      - alert: CairnSnapshotOverdue
        expr: (cairn_snapshot_age_seconds > 7200 or cairn_snapshot_age_seconds < 0) and delta(etcd_debugging_mvcc_current_revision[2h]) > 0
        for: 45m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has changes, but no recent snapshot."
          runbook: docs/reference/alerts.md#cairnsnapshotoverdue

      - alert: CairnDiskLow
        expr: max without (rule) (cairn_finding{rule="disk_low"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is filling up."
          runbook: docs/reference/alerts.md#cairndisklow

      - alert: CairnClockSkewed
        expr: max without (rule) (cairn_finding{rule="clock_skewed"}) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the cluster's time."
          runbook: docs/reference/alerts.md#cairnclockskewed

      - alert: CairnQuotaAlmostUsed
        expr: max without (rule) (cairn_finding{rule="quota_almost_used"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The store of {{ $labels.instance }} is close to its quota."
          runbook: docs/reference/alerts.md#cairnquotaalmostused

      - alert: CairnBackupOverdue
        expr: min by (namespace, job) (cairn_finding{rule="backup_overdue"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Two backups of {{ $labels.job }} were missed."
          runbook: docs/reference/alerts.md#cairnbackupoverdue

      - alert: CairnArchiveBehind
        expr: min by (namespace, job) (cairn_finding{rule="archive_behind"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The archive of {{ $labels.job }} is more than a minute behind."
          runbook: docs/reference/alerts.md#cairnarchivebehind

      - alert: CairnPeerRepaired
        expr: max without (rule) (cairn_finding{rule="repaired"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has repaired corrupt data. Check its disk and memory."
          runbook: docs/reference/alerts.md#cairnpeerrepaired

      - alert: CairnMachineSuspended
        expr: min by (namespace, job) (cairn_finding{rule="machine_suspended"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The state machine of {{ $labels.job }} is not running."
          runbook: docs/reference/alerts.md#cairnmachinesuspended

      - alert: CairnMachineStalled
        expr: max without (rule) (cairn_finding{rule="machine_stalled"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not applying entries, because its state machine has stalled."
          runbook: docs/reference/alerts.md#cairnmachinestalled

      - alert: CairnMachineNondeterministic
        expr: max without (rule) (cairn_finding{rule="machine_nondeterministic"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The state machine gave different results on {{ $labels.instance }} and another member."
          runbook: docs/reference/alerts.md#cairnmachinenondeterministic

      - alert: CairnTimerDropped
        expr: min by (namespace, job) (cairn_finding{rule="timer_dropped"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A timer of the state machine of {{ $labels.job }} has failed."
          runbook: docs/reference/alerts.md#cairntimerdropped

      - alert: CairnTimeStandsStill
        expr: min by (namespace, job) (cairn_finding{rule="time_stands_still"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The cluster time of {{ $labels.job }} has stalled, so timers and retention by age are delayed."
          runbook: docs/reference/alerts.md#cairntimestandsstill

      - alert: CairnOverdueHeld
        expr: min by (namespace, job) (cairn_finding{rule="overdue_held"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Overdue timers or retention of {{ $labels.job }} are paused."
          runbook: docs/reference/alerts.md#cairnoverdueheld

      - alert: CairnCursorNeedsReset
        expr: min by (namespace, job, cursor) (cairn_cursor_needs_reset) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The cursor {{ $labels.cursor }} of {{ $labels.job }} has missed records."
          runbook: docs/reference/alerts.md#cairncursorneedsreset

      - alert: CairnStoreDamaged
        expr: max without (rule) (cairn_finding{rule="damaged"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has corrupt data and no other member to repair it from."
          runbook: docs/reference/alerts.md#cairnstoredamaged

      - alert: CairnCheckOverdue
        expr: min by (namespace, job) (cairn_finding{rule="check_overdue"}) == 1
        for: 3h
        labels: {severity: warning}
        annotations:
          summary: "The data of {{ $labels.job }} has had no full check for two intervals."
          runbook: docs/reference/alerts.md#cairncheckoverdue

      - alert: CairnDataDisputed
        expr: max by (namespace, job) (cairn_corrupt_alarm) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Peers of {{ $labels.job }} have different data, so writes are rejected."
          runbook: docs/reference/alerts.md#cairndatadisputed

      - alert: CairnCertificateExpiring
        expr: max without (rule) (cairn_finding{rule="certificate_expiring"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} is due for renewal."
          runbook: docs/reference/alerts.md#cairncertificateexpiring

      - alert: CairnTlsReloadFailed
        expr: max without (rule) (cairn_finding{rule="tls_reload_failed"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reload a TLS file."
          runbook: docs/reference/alerts.md#cairntlsreloadfailed

      - alert: CairnClusterDown
        expr: >-
          (count by (namespace, job) (last_over_time(cairn_ready[1d]))
          or (count by (namespace, job) (up) and on (namespace, job) ALERTS{alertname="CairnClusterDown"}))
          unless count by (namespace, job) (cairn_ready == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No peer of {{ $labels.job }} serves clients."
          runbook: docs/reference/alerts.md#cairnclusterdown

      - alert: CairnPeerRestarting
        expr: changes(process_start_time_seconds[30m]) >= 3 and on (job, instance) last_over_time(cairn_ready[30m])
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps restarting."
          runbook: docs/reference/alerts.md#cairnpeerrestarting

      - alert: CairnFrequentLeaderChanges
        expr: max by (namespace, job) (increase(etcd_server_leader_changes_seen_total[15m]) and cairn_ready) >= 6
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The leader of {{ $labels.job }} changes frequently."
          runbook: docs/reference/alerts.md#cairnfrequentleaderchanges

      - alert: CairnWritesRejected
        expr: max by (namespace, job) (cairn_nospace_alarm) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} is out of space, and rejects writes that add data."
          runbook: docs/reference/alerts.md#cairnwritesrejected

      - alert: CairnCertificateExpired
        expr: min without (port) (cairn_certificate_days_left) < 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A certificate or a trusted CA of {{ $labels.instance }} has expired."
          runbook: docs/reference/alerts.md#cairncertificateexpired

      - alert: CairnSpareUsed
        expr: max by (namespace, job) (cairn_finding{rule="spare_used"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The last spare of {{ $labels.job }} has replaced a voter."
          runbook: docs/reference/alerts.md#cairnspareused

      - alert: CairnTakeoverStuck
        expr: max by (namespace, job) (cairn_finding{rule="takeover_stuck"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A spare of {{ $labels.job }} cannot replace a voter that is down."
          runbook: docs/reference/alerts.md#cairntakeoverstuck

      - alert: CairnPreferredNotLeading
        expr: max by (namespace, job) (cairn_finding{rule="preferred_not_leading"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The preferred voter of {{ $labels.job }} does not lead."
          runbook: docs/reference/alerts.md#cairnpreferrednotleading

      - alert: CairnQuorumInOneZone
        expr: max by (namespace, job) (cairn_finding{rule="quorum_in_one_zone"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The loss of one zone would stop {{ $labels.job }}."
          runbook: docs/reference/alerts.md#cairnquoruminonezone

      - alert: CairnLearnerBehind
        expr: max by (namespace, job) (cairn_finding{rule="learner_behind"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A learner of {{ $labels.job }} is more than 30 seconds behind."
          runbook: docs/reference/alerts.md#cairnlearnerbehind

      - alert: CairnMaintenanceForgotten
        expr: max by (namespace, job) (cairn_finding{rule="maintenance_forgotten"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A member of {{ $labels.job }} has been under maintenance for six hours."
          runbook: docs/reference/alerts.md#cairnmaintenanceforgotten

      - alert: CairnUpgradeNotFinalized
        # A peer before version 1.2 has neither this finding nor the metric cairn_spares.
        expr: min by (namespace, job) (cairn_finding{rule="upgrade_not_finalized"}) == 1 unless count by (namespace, job) (cairn_ready unless cairn_spares)
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "All peers of {{ $labels.job }} have been upgraded, but the upgrade is not finalized."
          runbook: docs/reference/alerts.md#cairnupgradenotfinalized

      - alert: CairnConsumerLagging
        expr: min by (namespace, job, cursor) (cairn_cursor_lag_seconds) > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The cursor {{ $labels.cursor }} of {{ $labels.job }} is more than ten minutes behind."
          runbook: docs/reference/alerts.md#cairnconsumerlagging

      - alert: CairnConsumerBlocked
        expr: min by (namespace, job, cursor) (cairn_cursor_blocked) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The consumer of the cursor {{ $labels.cursor }} of {{ $labels.job }} is blocked."
          runbook: docs/reference/alerts.md#cairnconsumerblocked

      - alert: CairnQueueWithoutWorkers
        expr: min by (namespace, job, cursor) (cairn_queue_without_workers) == 1
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "The queue {{ $labels.cursor }} of {{ $labels.job }} has jobs, but no worker."
          runbook: docs/reference/alerts.md#cairnqueuewithoutworkers

      - alert: CairnDeadLetters
        expr: max by (namespace, job, cursor) (delta(cairn_cursor_dead_letters[1h])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The consumer of the cursor {{ $labels.cursor }} of {{ $labels.job }} has given up on records."
          runbook: docs/reference/alerts.md#cairndeadletters
