# Prometheus alerting rules for the metrics of the console. See docs/tasks/server-monitoring.md.
groups:
  - name: mainstay-server
    rules:
      - alert: MainstayVolumeBackupFailing
        expr: mainstay_cluster_volume_backup_failing == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The backup of {{ $labels.claim }} in {{ $labels.cluster }} is failing."
          description: The Volumes page of the cluster shows the reason.
      - alert: MainstayVolumeBackupOverdue
        expr: mainstay_cluster_volume_backup_overdue == 1
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.claim }} in {{ $labels.cluster }} has no recent backup."
          description: Check that its node is running, and select Back up now on the page of the claim.
      - alert: MainstayVolumeBackupsUnknown
        expr: mainstay_cluster_volumes_listed == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The server cannot list the volumes of {{ $labels.cluster }}, so the state of their backups is unknown."
          description: The Volumes page of the cluster shows the reason.
