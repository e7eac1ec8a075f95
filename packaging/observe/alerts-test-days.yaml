# Like alerts-test.yaml, for the alerts that wait for days. At its evaluation interval these tests would take a minute.
rule_files: [alerts.yaml]
evaluation_interval: 30m
tests:
  - name: a backup is overdue after two days, whichever nodes restart or lag
    external_labels: {quorumlb_runbook: "https://wiki.example.com/lb/runbook"}
    interval: 30m
    input_series:
      - {series: 'quorumlb_backup_age_seconds{job="quorumlb-stopped",instance="a"}', values: "0+1800x69 stale 127800+1800x29"}
      - {series: 'quorumlb_backup_age_seconds{job="quorumlb-daily",instance="a"}', values: "0+1800x49 0+1800x49"}
      - {series: 'quorumlb_backup_age_seconds{job="quorumlb-daily",instance="b"}', values: "0+1800x100"}
      - {series: 'quorumlb_backup_age_seconds{job="quorumlb-never",instance="a"}', values: "+Inf+0x50"}
    alert_rule_test:
      - {eval_time: 23h, alertname: QuorumlbBackupOld}
      - eval_time: 25h
        alertname: QuorumlbBackupOld
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb-never}
            exp_annotations:
              summary: "The cluster has recorded no backup. Check the job that runs 'lbctl backup'."
              runbook_url: https://wiki.example.com/lb/runbook#quorumlbbackupold
      - {eval_time: 47h, alertname: QuorumlbBackupOld}
      - eval_time: 49h
        alertname: QuorumlbBackupOld
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb-stopped}
            exp_annotations:
              summary: "The last backup is 2d 1h 0m 0s old. Check the job that runs 'lbctl backup'."
              runbook_url: https://wiki.example.com/lb/runbook#quorumlbbackupold
