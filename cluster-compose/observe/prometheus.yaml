# Scrape targets and alert rules for the lab. For production, see docs/operations/monitoring.md.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [/opt/observe/alerts.yaml]
scrape_configs:
  - job_name: quorumlb
    scheme: https
    tls_config: {ca_file: /etc/quorumlb/ca.crt}
    authorization: {credentials_file: /etc/quorumlb/viewer.token}
    static_configs: [{targets: ["172.30.0.11:7403", "172.30.0.12:7403", "172.30.0.13:7403"]}]
