# Each rule must fire for the first series, and not for the others.
rule_files: [../../../../docs/examples/alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'mainstay_certificate_due_seconds{node="m1"}', values: '0x180'}
      - {series: 'mainstay_certificate_due_seconds{node="m2"}', values: '99999x180'}
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="MainstayCertificateNotRenewed", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{node="m1"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'mainstay_certificate_expiry_seconds{node="m1"}', values: '80000x180'}
      - {series: 'mainstay_certificate_expiry_seconds{node="m2"}', values: '999999x180'}
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="MainstayCertificateAboutToExpire", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{node="m1"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'mainstay_certificate_expiry_seconds{node="m1",kind="ca"}', values: '999999x180'}
      - {series: 'mainstay_certificate_expiry_seconds{node="m2",kind="leaf"}', values: '999999x180'}
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="MainstayCAExpiring", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{node="m1"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'mainstay_renewal_last_run_ok{node="m1"}', values: '0x180'}
      - {series: 'mainstay_renewal_last_run_ok{node="m2"}', values: '1x180'}
      - {series: 'mainstay_renewal_last_run_seconds{node="m2"}', values: '0+60x180'}
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="MainstayRenewalFailing", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{node="m1"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'mainstay_etcd_backup_last_try_ok{node="m1"}', values: '0x180'}
      - {series: 'mainstay_etcd_backup_last_try_ok{node="m2"}', values: '1x180'}
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="MainstayBackupFailing", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{node="m1"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'mainstay_etcd_backup_last_success_seconds{cluster="a",node="m1"}', values: '-200000x180'}
      - {series: 'mainstay_etcd_backup_last_success_seconds{cluster="b",node="m2"}', values: '-200000x180'}
      - {series: 'mainstay_etcd_backup_last_success_seconds{cluster="b",node="m3"}', values: '0x180'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="MainstayBackupTooOld", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{cluster="a"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'mainstay_proxy_up{node="m1"}', values: '0x180'}
      - {series: 'mainstay_proxy_up{node="m2"}', values: '1x180'}
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="MainstayProxyDown", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{node="m1"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'mainstay_proxy_backend_up{node="w1",master="m1"}', values: '0x180'}
      - {series: 'mainstay_proxy_backend_up{node="w1",master="m2"}', values: '1x180'}
    promql_expr_test:
      - expr: count by (master) (ALERTS{alertname="MainstayMasterUnavailable", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{master="m1"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'mainstay_repair_conflict{node="m1"}', values: '1x180'}
      - {series: 'mainstay_repair_conflict{node="m2"}', values: '0x180'}
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="MainstaySelfRepairConflict", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{node="m1"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'mainstay_metrics_written_seconds{node="m1"}', values: '0x180'}
      - {series: 'mainstay_metrics_written_seconds{node="m2"}', values: '0+60x180'}
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="MainstayMetricsStale", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{node="m1"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'mainstay_etcd_backup_upload_last_try_ok{node="m1"}', values: '0x180'}
      - {series: 'mainstay_etcd_backup_upload_last_try_ok{node="m2"}', values: '1x180'}
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="MainstayBackupUploadFailing", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{node="m1"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'mainstay_failover_state{target="w1",state="fence-failed"}', values: '1x180'}
      - {series: 'mainstay_failover_state{target="w2",state="dead"}', values: '1x180'}
      - {series: 'mainstay_failover_state{target="w3",state="returned"}', values: '1x180'}
      - {series: 'mainstay_failover_fencing_withheld{target="w2",reason="paused"}', values: '1x180'}
      - {series: 'mainstay_failover_last_success_timestamp_seconds{node="m1"}', values: '0+60x180'}
      - {series: 'mainstay_failover_last_success_timestamp_seconds{node="m2"}', values: '60x180'}
    promql_expr_test:
      - expr: count by (target) (ALERTS{alertname="MainstayFencingWithheld", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{target="w2"}', value: 1}]
      - expr: count by (node) (ALERTS{alertname="MainstayNodeControllerFailing", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{node="m2"}', value: 1}]
      - expr: count by (target) (ALERTS{alertname="MainstayFencingFailed", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{target="w1"}', value: 1}]
      - expr: count by (target) (ALERTS{alertname="MainstayNodeDead", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{target="w1"}', value: 1}, {labels: '{target="w2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'mainstay_volume_backup_overdue_seconds{node="w1",claim="a/one"}', values: '3600x180'}
      - {series: 'mainstay_volume_backup_overdue_seconds{node="w2",claim="a/two"}', values: '99999x180'}
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="MainstayVolumeNotBackedUp", alertstate="firing"})
        eval_time: 2h
        exp_samples: [{labels: '{node="w1"}', value: 1}]
