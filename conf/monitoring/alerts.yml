# Alert rules for Prometheus. The peers of a cluster share the label job, and on Kubernetes also namespace.
# "and cairn_ready" keeps a rule with etcd's metric names away from an etcd that the same Prometheus scrapes.
groups:
  - name: cairn
    rules:
      - alert: CairnPeerDown
        expr: up == 0 and on (job, instance) last_over_time(cairn_ready[1d])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is unreachable."
          runbook: docs/operations.md#cairnpeerdown

      - alert: CairnNoLeader
        expr: etcd_server_has_leader == 0 and cairn_ready
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader."
          runbook: docs/operations.md#cairnnoleader

      - alert: CairnNoFailureTolerated
        expr: max by (namespace, job) (cairn_tolerated_failures) == 0 and count by (namespace, job) (cairn_ready) > 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "Writes to {{ $labels.job }} stop when one more peer fails."
          runbook: docs/operations.md#cairnnofailuretolerated

      - alert: CairnPeerLagging
        expr: cairn_lag_entries > 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is far behind the leader."
          runbook: docs/operations.md#cairnpeerlagging

      - alert: CairnLogAlmostFull
        expr: cairn_log_bytes / cairn_log_max_bytes > 0.75
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The log of {{ $labels.instance }} is close to its size limit."
          runbook: docs/operations.md#cairnlogalmostfull

      - alert: CairnSnapshotOverdue
        expr: (cairn_snapshot_age_seconds > 7200 or cairn_snapshot_age_seconds < 0) and delta(etcd_debugging_mvcc_current_revision[2h]) > 0
        for: 45m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has changes, but no recent snapshot."
          runbook: docs/operations.md#cairnsnapshotoverdue

      - alert: CairnDiskLow
        expr: cairn_disk_level > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is filling up."
          runbook: docs/operations.md#cairndisklow

      - alert: CairnQuotaAlmostUsed
        expr: etcd_mvcc_db_total_size_in_use_in_bytes / etcd_server_quota_backend_bytes > 0.8 and cairn_ready
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The store of {{ $labels.instance }} is close to its quota."
          runbook: docs/operations.md#cairnquotaalmostused

      - alert: CairnBackupOverdue
        expr: min by (namespace, job) (cairn_backup_age_seconds) > 2 * max by (namespace, job) (cairn_backup_interval_seconds > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Two backups of {{ $labels.job }} were missed."
          runbook: docs/operations.md#cairnbackupoverdue

      - alert: CairnShippedLogBehind
        expr: min by (namespace, job) (cairn_backup_log_age_seconds >= 0) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The shipped log of {{ $labels.job }} is more than a minute behind."
          runbook: docs/operations.md#cairnshippedlogbehind

      - alert: CairnPeerRepaired
        expr: cairn_repair_age_seconds >= 0 and cairn_repair_age_seconds < 86400
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has repaired damaged data; check its disk and memory."
          runbook: docs/operations.md#cairnpeerrepaired

      - alert: CairnStoreDamaged
        expr: cairn_store_damaged > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has damaged data, and no other member to repair it from."
          runbook: docs/operations.md#cairnstoredamaged

      - alert: CairnCheckOverdue
        expr: min by (namespace, job) (cairn_check_age_seconds) > 2 * max by (namespace, job) (cairn_check_interval_seconds > 0)
        for: 3h
        labels: {severity: warning}
        annotations:
          summary: "The data of {{ $labels.job }} has not been checked completely for two intervals."
          runbook: docs/operations.md#cairncheckoverdue

      - alert: CairnDataDisputed
        expr: max by (namespace, job) (cairn_corrupt_alarm) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Peers of {{ $labels.job }} have different data, so writes are refused."
          runbook: docs/operations.md#cairndatadisputed

      - alert: CairnCertificateExpiring
        expr: cairn_certificate_days_left < 14
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in less than 14 days."
          runbook: docs/operations.md#cairncertificateexpiring
