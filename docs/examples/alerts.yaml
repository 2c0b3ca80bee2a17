# Prometheus alerting rules for the metrics that Mainstay writes on each node. See docs/tasks/monitoring.md.
groups:
  - name: mainstay
    rules:
      - alert: MainstayCertificateNotRenewed
        expr: time() > mainstay_certificate_due_seconds
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The certificate {{ $labels.file }} on {{ $labels.node }} is due and has not been renewed."
          description: Run mainstay status to find the cause, or run mainstay certs renew.
      - alert: MainstayCertificateAboutToExpire
        expr: mainstay_certificate_expiry_seconds - time() < 86400
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The certificate {{ $labels.file }} on {{ $labels.node }} expires within a day, or has expired."
          description: Run mainstay certs renew. For a CA, run mainstay certs rotate-ca.
      - alert: MainstayCAExpiring
        expr: mainstay_certificate_expiry_seconds{kind="ca"} - time() < 180 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The CA {{ $labels.file }} on {{ $labels.node }} expires within 180 days."
          description: Run mainstay certs rotate-ca.
      - alert: MainstayRenewalFailing
        expr: mainstay_renewal_last_run_ok == 0 or time() - mainstay_renewal_last_run_seconds > 3600
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Automatic certificate renewal on {{ $labels.node }} is failing or has stopped."
          description: Run mainstay status, and read journalctl -u mainstay-renewal on the node.
      - alert: MainstayBackupFailing
        expr: mainstay_etcd_backup_last_try_ok == 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The scheduled etcd backup on {{ $labels.node }} is failing."
          description: Read journalctl -u mainstay-etcd-backup on the master.
      - alert: MainstayBackupTooOld
        expr: min by (cluster) (abs(time() - mainstay_etcd_backup_last_success_seconds)) > 2 * 86400
        for: 1h
        labels: {severity: critical}
        annotations:
          summary: "No master of {{ $labels.cluster }} has an etcd backup from the last two days."
          description: Run mainstay etcd backup, and read journalctl -u mainstay-etcd-backup on the masters.
      - alert: MainstayBackupUploadFailing
        expr: mainstay_etcd_backup_upload_last_try_ok == 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} cannot upload etcd backups to the bucket."
          description: Run mainstay status to see the reason.
      - alert: MainstayVolumeNotBackedUp
        expr: time() > mainstay_volume_backup_overdue_seconds
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.claim }} on {{ $labels.node }} has had no good backup for two intervals."
          description: Run mainstay status to see the reason.
      - alert: MainstayProxyDown
        expr: mainstay_proxy_up == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The local proxy on {{ $labels.node }} is not running."
          description: Run mainstay apply.
      - alert: MainstayMasterUnavailable
        expr: count by (cluster, master) (mainstay_proxy_backend_up == 0) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The local proxies of {{ $value }} nodes cannot use the master {{ $labels.master }}."
          description: Run mainstay status.
      - alert: MainstayNodeDead
        expr: max by (cluster, target) (mainstay_failover_state{state!="returned"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The masters have declared {{ $labels.target }} dead."
          description: Run mainstay status.
      - alert: MainstayFencingFailed
        expr: max by (cluster, target) (mainstay_failover_state{state="fence-failed"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The fence script has failed, so the stateful pods of {{ $labels.target }} cannot move."
          description: Read /var/lib/mainstay/log/fence.log on the masters, or power the machine off and run mainstay fence.
      - alert: MainstayFencingWithheld
        expr: max by (cluster, target, reason) (mainstay_failover_fencing_withheld) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.target }} is dead, but is not fenced ({{ $labels.reason }}), so its stateful pods cannot move."
          description: Run mainstay status.
      - alert: MainstayNodeControllerFailing
        expr: time() - mainstay_failover_last_success_timestamp_seconds > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The node controller on {{ $labels.node }} does not check the nodes."
          description: Read journalctl -u mainstay-node-failover on that master.
      - alert: MainstaySelfRepairConflict
        expr: mainstay_repair_conflict == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} has stopped repairing itself, because another program keeps interfering."
          description: Read journalctl -u mainstay-repair on the node, remove the cause, and run mainstay apply.
      - alert: MainstayMetricsStale
        expr: time() - mainstay_metrics_written_seconds > 600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Mainstay's metrics on {{ $labels.node }} are outdated."
          description: Check systemctl status mainstay-metrics.timer on the node.
