# Tests the "for" durations of the alerts: promtool test rules packaging/observe/alerts-test.yaml
# AlertsTest checks that the alerts fire on the metrics of simulated clusters.
rule_files: [alerts.yaml]
evaluation_interval: 15s
tests:
  - name: a controller restart of under three minutes fires no alert
    interval: 15s
    input_series:
      - {series: 'up{job="quorumlb",instance="a"}', values: "1+0x40"}
      - {series: 'up{job="quorumlb",instance="b"}', values: "1+0x4 0+0x9 1+0x25"}
      - {series: 'up{job="quorumlb",instance="c"}', values: "1+0x40"}
      - {series: 'quorumlb_role{job="quorumlb",instance="a",role="searching"}', values: "0+0x40"}
      - {series: 'quorumlb_role{job="quorumlb",instance="b",role="searching"}', values: "0+0x4 stale _x9 1 0+0x24"}
      - {series: 'quorumlb_role{job="quorumlb",instance="c",role="searching"}', values: "0+0x40"}
      - {series: 'quorumlb_role{job="quorumlb",instance="a",role="leader"}', values: "1+0x40"}
      - {series: 'quorumlb_node_identity{job="quorumlb",instance="b",node="n2"}', values: "1+0x4 stale _x9 1+0x25"}
      - {series: 'quorumlb_node_serving{job="quorumlb",instance="a",node="n2"}', values: "1+0x4 0+0x10 1+0x24"}
      - {series: 'quorumlb_node_serving{job="quorumlb",instance="c",node="n2"}', values: "1+0x4 0+0x10 1+0x24"}
      # A node that has just started has received no heartbeats yet.
      - {series: 'quorumlb_service_up{job="quorumlb",instance="a",listener="web",vip="10.99.0.10"}', values: "1+0x40"}
      - {series: 'quorumlb_service_up{job="quorumlb",instance="b",listener="web",vip="10.99.0.10"}', values: "1+0x4 stale _x9 0 0 1+0x23"}
      - {series: 'quorumlb_service_degraded{job="quorumlb",instance="a",listener="web",vip="10.99.0.10"}', values: "0+0x4 1+0x10 0+0x24"}
      - {series: 'quorumlb_service_members_serving{job="quorumlb",instance="a",listener="web",vip="10.99.0.10"}', values: "4+0x40"}
      - {series: 'quorumlb_service_members_wanted{job="quorumlb",instance="a",listener="web",vip="10.99.0.10"}', values: "4+0x40"}
    promql_expr_test:
      - {expr: "count(ALERTS{alertstate=\"firing\"}) or vector(0)", eval_time: 3m45s, exp_samples: [{labels: "{}", value: 0}]}
      - {expr: "count_over_time(ALERTS{alertstate=\"firing\"}[10m])", eval_time: 10m}
      # The alert must have been pending, or this test would prove nothing.
      - {expr: "ALERTS{alertname=\"QuorumlbNodeOutOfService\"}", eval_time: 3m, exp_samples: [{labels: 'ALERTS{alertname="QuorumlbNodeOutOfService",alertstate="pending",job="quorumlb",node="n2",severity="warning"}', value: 1}]}

  - name: a controller that stays down fires one alert
    external_labels: {quorumlb_runbook: "https://wiki.example.com/lb/runbook"}
    interval: 15s
    input_series:
      - {series: 'up{job="quorumlb",instance="a"}', values: "1+0x80"}
      - {series: 'up{job="quorumlb",instance="b"}', values: "1+0x4 0+0x75"}
      - {series: 'quorumlb_role{job="quorumlb",instance="a",role="searching"}', values: "0+0x80"}
      - {series: 'quorumlb_role{job="quorumlb",instance="a",role="leader"}', values: "1+0x80"}
      - {series: 'quorumlb_node_identity{job="quorumlb",instance="b",node="n2"}', values: "1+0x4 stale"}
      - {series: 'quorumlb_node_serving{job="quorumlb",instance="a",node="n2"}', values: "1+0x4 0+0x75"}
      - {series: 'quorumlb_node_reason{job="quorumlb",instance="a",node="n2",reason="unreachable from the other nodes"}', values: "_x4 1+0x75"}
    alert_rule_test:
      - {eval_time: 4m, alertname: QuorumlbNodeOutOfService}
      - eval_time: 4m30s
        alertname: QuorumlbNodeOutOfService
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb, node: n2}
            exp_annotations:
              summary: "Node n2 is not forwarding: unreachable from the other nodes. Its traffic goes to the remaining nodes."
              runbook_url: https://wiki.example.com/lb/runbook#quorumlbnodeoutofservice
      # The same outage must not fire a second alert.
      - {eval_time: 19m, alertname: QuorumlbNotWatched}

  - name: a service alert keeps firing while any node reports it
    external_url: http://prometheus.example.com:9090
    interval: 15s
    input_series:
      - {series: 'up{job="quorumlb",instance="a"}', values: "1+0x40"}
      - {series: 'quorumlb_role{job="quorumlb",instance="a",role="searching"}', values: "0+0x40"}
      - {series: 'quorumlb_role{job="quorumlb",instance="b",role="searching"}', values: "0+0x20 stale"}
      - {series: 'quorumlb_service_up{job="quorumlb",instance="a",listener="web",vip="10.99.0.10"}', values: "1+0x7 0+0x32"}
      - {series: 'quorumlb_service_up{job="quorumlb",instance="b",listener="web",vip="10.99.0.10"}', values: "1+0x7 0+0x12 stale"}
    alert_rule_test:
      - {eval_time: 2m45s, alertname: QuorumlbServiceDown}
      - &firing
        eval_time: 3m
        alertname: QuorumlbServiceDown
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumlb, listener: web, vip: 10.99.0.10}
            exp_annotations:
              summary: "Service web (10.99.0.10) is down: see 'lbctl status'."
              runbook_url: http://prometheus.example.com:9090/user/operations/alerts.md#quorumlbservicedown
      - {<<: *firing, eval_time: 8m}

  - name: a contained defect raises one alert for the cluster
    external_url: http://prometheus.example.com:9090
    interval: 15s
    input_series:
      - {series: 'quorumlb_defects{job="quorumlb",instance="a"}', values: "0+0x3 1+0x8"}
      - {series: 'quorumlb_defects{job="quorumlb",instance="b"}', values: "0+0x3 1+0x8"}
    alert_rule_test:
      - {eval_time: 45s, alertname: QuorumlbDefectContained}
      - eval_time: 2m
        alertname: QuorumlbDefectContained
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumlb}
            exp_annotations:
              summary: An internal error keeps a pool, a listener or a task from being updated. Run lbctl doctor.
              runbook_url: http://prometheus.example.com:9090/user/operations/alerts.md#quorumlbdefectcontained

  - name: only drops for lack of source ports raise the source NAT alert
    external_url: http://prometheus.example.com:9090
    interval: 15s
    input_series:
      - {series: 'quorumlb_dropped_packets_total{job="quorumlb",instance="a",cause="no_source_port",member="be1"}', values: "0+0x3 5+0x60"}
      - {series: 'quorumlb_dropped_packets_total{job="quorumlb",instance="b",cause="not_ours"}', values: "0+5x64"}
    alert_rule_test:
      - {eval_time: 45s, alertname: QuorumlbSourcePortsExhausted}
      - eval_time: 3m
        alertname: QuorumlbSourcePortsExhausted
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb, instance: a}
            exp_annotations:
              summary: Source NAT on a drops new connections for lack of ports. Run lbctl doctor.
              runbook_url: http://prometheus.example.com:9090/user/operations/alerts.md#quorumlbsourceportsexhausted
      - {eval_time: 13m, alertname: QuorumlbSourcePortsExhausted}

  - name: unprotected connections raise their alert only if the node keeps reporting them as a problem
    external_url: http://prometheus.example.com:9090
    interval: 15s
    input_series:
      - {series: 'quorumlb_condition{job="quorumlb",instance="a",code="connections-unprotected",node="n1"}', values: "1+0x24"}
      - {series: 'quorumlb_condition{job="quorumlb",instance="b",code="connections-unprotected",node="n2"}', values: "1+0x8 stale"}
      - {series: 'quorumlb_source_nat_unprotected_connections{job="single",instance="c"}', values: "50+0x24"}
    alert_rule_test:
      - {eval_time: 3m, alertname: QuorumlbConnectionsUnprotected}
      - eval_time: 5m
        alertname: QuorumlbConnectionsUnprotected
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb, instance: a, code: connections-unprotected, node: n1}
            exp_annotations:
              summary: "Node n1 has source NAT connections that another node lacks: a failover can break them. Run lbctl doctor."
              runbook_url: http://prometheus.example.com:9090/user/operations/alerts.md#quorumlbconnectionsunprotected

  - name: lost records of the connection log raise an alert until ten minutes after the last one
    external_url: http://prometheus.example.com:9090
    interval: 15s
    input_series:
      - {series: 'quorumlb_connection_log_lost_records_total{job="quorumlb",instance="a"}', values: "0 0 7+0x62"}
      - {series: 'quorumlb_connection_log_lost_records_total{job="quorumlb",instance="b"}', values: "7+0x64"}
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumlbConnectionLogIncomplete
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb, instance: a}
            exp_annotations:
              summary: The connection log of a is losing records. Check its destination.
              runbook_url: http://prometheus.example.com:9090/user/operations/alerts.md#quorumlbconnectionlogincomplete
      - {eval_time: 13m, alertname: QuorumlbConnectionLogIncomplete}

  - name: a lost or blind witness has its own alerts
    external_url: http://prometheus.example.com:9090
    interval: 1m
    input_series:
      - {series: 'quorumlb_role{job="quorumlb",instance="a",role="searching"}', values: "0+0x10"}
      - {series: 'quorumlb_witness_up{job="quorumlb",instance="a",node="lost"}', values: "0+0x10"}
      - {series: 'quorumlb_witness_up{job="quorumlb",instance="a",node="serviced"}', values: "0+0x10"}
      - {series: 'quorumlb_node_maintenance{job="quorumlb",instance="a",node="serviced"}', values: "1+0x10"}
      - {series: 'quorumlb_condition{job="quorumlb",instance="w",code="witness-blind",node="blind",object="web"}', values: "1+0x10"}
    alert_rule_test:
      - {eval_time: 8m, alertname: QuorumlbNodeOutOfService}
      - eval_time: 8m
        alertname: QuorumlbWitnessDown
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb, node: lost}
            exp_annotations:
              summary: "Witness lost does not vote: the loss of another node can stop failovers."
              runbook_url: http://prometheus.example.com:9090/user/operations/alerts.md#quorumlbwitnessdown
      - eval_time: 8m
        alertname: QuorumlbWitnessBlind
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb, node: blind}
            exp_annotations:
              summary: "Witness blind cannot check some members: they get no verdict once another node is lost. Run lbctl doctor."
              runbook_url: http://prometheus.example.com:9090/user/operations/alerts.md#quorumlbwitnessblind

  - name: different hashes raise their alert unless an upgrade ends them
    external_url: http://prometheus.example.com:9090
    interval: 1m
    input_series:
      - {series: 'quorumlb_condition{job="quorumlb",instance="a",code="slot-function",node="n1"}', values: "1+0x20"}
    alert_rule_test:
      - {eval_time: 10m, alertname: QuorumlbHashDiffers}
      - eval_time: 16m
        alertname: QuorumlbHashDiffers
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb, node: n1}
            exp_annotations:
              summary: "The switch of n1 does not hash like the others: connections that move can break. Run lbctl doctor."
              runbook_url: http://prometheus.example.com:9090/user/operations/alerts.md#quorumlbhashdiffers

  - name: a second primary raises its alert unless a switchover ends it
    external_url: http://prometheus.example.com:9090
    interval: 15s
    input_series:
      - {series: 'quorumlb_condition{job="quorumlb",instance="a",code="second-primary",object="pool/db"}', values: "1+0x8"}
      - {series: 'quorumlb_condition{job="quorumlb",instance="a",code="second-primary",object="pool/cache"}', values: "1 stale"}
    alert_rule_test:
      - eval_time: 1m
        alertname: QuorumlbSecondPrimary
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumlb, object: pool/db}
            exp_annotations:
              summary: "Two members of pool/db claim to be the primary. Only one gets traffic. Run lbctl status."
              runbook_url: http://prometheus.example.com:9090/user/operations/alerts.md#quorumlbsecondprimary

  - name: a connection table raises its alert once it has stayed nearly full
    external_url: http://prometheus.example.com:9090
    interval: 15s
    input_series:
      - {series: 'quorumlb_connection_table_usage_ratio{job="quorumlb",instance="a"}', values: "0.95+0x20"}
      - {series: 'quorumlb_connection_table_usage_ratio{job="quorumlb",instance="b"}', values: "0.85+0x20"}
    alert_rule_test:
      - {eval_time: 45s, alertname: QuorumlbConnectionTableFull}
      - eval_time: 3m
        alertname: QuorumlbConnectionTableFull
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb, instance: a}
            exp_annotations:
              summary: The connection table of a is nearly full. Run lbctl doctor.
              runbook_url: http://prometheus.example.com:9090/user/operations/alerts.md#quorumlbconnectiontablefull

  - name: a kernel limit alerts before it is reached
    external_url: http://prometheus.example.com:9090
    interval: 15s
    input_series:
      - {series: 'quorumlb_kernel_limit_usage_ratio{job="quorumlb",instance="a",limit="ipv4_neighbours"}', values: "0.85+0x20"}
      - {series: 'quorumlb_kernel_limit_usage_ratio{job="quorumlb",instance="a",limit="open_files"}', values: "0.5+0x20"}
    alert_rule_test:
      - {eval_time: 45s, alertname: QuorumlbKernelLimit}
      - eval_time: 3m
        alertname: QuorumlbKernelLimit
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb, instance: a, limit: ipv4_neighbours}
            exp_annotations:
              summary: The kernel limit ipv4_neighbours of a is nearly reached. Run lbctl doctor.
              runbook_url: http://prometheus.example.com:9090/user/operations/alerts.md#quorumlbkernellimit

  - name: a probe that keeps throwing raises both of its alerts
    external_url: http://prometheus.example.com:9090
    interval: 15s
    input_series:
      - {series: 'quorumlb_role{job="quorumlb",instance="a",role="searching"}', values: "0+0x40"}
      - {series: 'quorumlb_node_identity{job="quorumlb",instance="a",node="n1"}', values: "1+0x40"}
      - {series: 'quorumlb_events_total{job="quorumlb",instance="a",code="effect-failed"}', values: "0+0x3 15+15x36"}
      - {series: 'quorumlb_pool_members_unobserved{job="quorumlb",instance="a",pool="1",pool_name="web"}', values: "0+0x3 2+0x36"}
    alert_rule_test:
      - {eval_time: 1m45s, alertname: QuorumlbEffectFails}
      - {eval_time: 2m45s, alertname: QuorumlbMembersUnobserved}
      - eval_time: 3m
        alertname: QuorumlbEffectFails
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb, instance: a}
            exp_annotations:
              summary: "A probe or another I/O operation of node n1 failed with an internal error: see event=effect-failed in its log."
              runbook_url: http://prometheus.example.com:9090/user/operations/alerts.md#quorumlbeffectfails
      - eval_time: 3m
        alertname: QuorumlbMembersUnobserved
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumlb, pool_name: web}
            exp_annotations:
              summary: "Pool web has members without fresh health check results (2): a failed member would keep receiving traffic."
              runbook_url: http://prometheus.example.com:9090/user/operations/alerts.md#quorumlbmembersunobserved

  - name: a VIP conflict fires one alert, and so does a VIP that keeps moving
    external_labels: {quorumlb_runbook: "https://wiki.example.com/lb/runbook"}
    interval: 1m
    input_series:
      - {series: 'quorumlb_role{job="quorumlb",instance="a",role="searching"}', values: "0+0x10"}
      - {series: 'quorumlb_vip_conflicts{job="quorumlb",instance="a",vip="192.0.2.50"}', values: "1+0x10"}
      - {series: 'quorumlb_service_degraded{job="quorumlb",instance="a",listener="web",vip="192.0.2.50"}', values: "1+0x10"}
      - {series: 'quorumlb_vip_revision{job="quorumlb",instance="a",vip="192.0.2.50"}', values: "1 2 3 4+0x7"}
      - {series: 'quorumlb_vip_revision{job="quorumlb",instance="a",vip="192.0.2.51"}', values: "1+1x6 7+0x3"}
    alert_rule_test:
      - {eval_time: 9m, alertname: QuorumlbServiceDegraded}
      - eval_time: 9m
        alertname: QuorumlbVipConflict
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumlb, vip: 192.0.2.50}
            exp_annotations:
              summary: "Another host also answers for VIP 192.0.2.50, so some clients bypass the load balancer. Run lbctl doctor."
              runbook_url: https://wiki.example.com/lb/runbook#quorumlbvipconflict
      - eval_time: 9m
        alertname: QuorumlbVipFlapping
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb, vip: 192.0.2.51}
            exp_annotations:
              summary: "The ownership of VIP 192.0.2.51 changed 6 times in 15 minutes."
              runbook_url: https://wiki.example.com/lb/runbook#quorumlbvipflapping

  - name: a lasting lack of redundancy raises an alert even if its reason changes, but not for a single node
    external_labels: {quorumlb_runbook: "https://wiki.example.com/lb/runbook"}
    interval: 1m
    input_series:
      - {series: 'quorumlb_node_maintenance{job="quorumlb",instance="a",node="n1"}', values: "0+0x12"}
      - {series: 'quorumlb_node_maintenance{job="quorumlb",instance="a",node="n2"}', values: "0+0x12"}
      - {series: 'quorumlb_redundancy{job="quorumlb",instance="a",state="at_risk",reason="first"}', values: "1+0x4 stale"}
      - {series: 'quorumlb_redundancy{job="quorumlb",instance="a",state="at_risk",reason="second"}', values: "_x5 1+0x7"}
      - {series: 'quorumlb_node_maintenance{job="quorumlb-one",instance="b",node="n1"}', values: "0+0x12"}
      - {series: 'quorumlb_redundancy{job="quorumlb-one",instance="b",state="at_risk"}', values: "1+0x12"}
    alert_rule_test:
      - {eval_time: 9m30s, alertname: QuorumlbNotRedundant}
      - eval_time: 10m30s
        alertname: QuorumlbNotRedundant
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb}
            exp_annotations:
              summary: "Cluster quorumlb has a single point of failure: second."
              runbook_url: https://wiki.example.com/lb/runbook#quorumlbnotredundant

  - name: lasting load shedding raises an alert, and a burst does not
    external_labels: {quorumlb_runbook: "https://wiki.example.com/lb/runbook"}
    interval: 15s
    input_series:
      - {series: 'quorumlb_node_identity{job="quorumlb",instance="a",node="n1"}', values: "1+0x40"}
      - {series: 'quorumlb_api_shed_total{job="quorumlb",instance="a",class="write"}', values: "0+30x40"}
      - {series: 'quorumlb_api_shed_total{job="quorumlb",instance="b",class="write"}', values: "0+30x4 120+0x35"}
    alert_rule_test:
      - {eval_time: 4m30s, alertname: QuorumlbApiOverloaded}
      - eval_time: 6m30s
        alertname: QuorumlbApiOverloaded
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb, instance: a}
            exp_annotations:
              summary: "Node n1 is overloaded and rejects API calls. Its log names a caller in event=api-overloaded."
              runbook_url: https://wiki.example.com/lb/runbook#quorumlbapioverloaded

  - name: only a node that forwards with an incomplete connection table raises its alert
    external_labels: {quorumlb_runbook: "https://wiki.example.com/lb/runbook"}
    interval: 15s
    input_series:
      - {series: 'quorumlb_role{job="quorumlb",instance="a",role="searching"}', values: "0+0x40"}
      - {series: 'quorumlb_role{job="quorumlb",instance="b",role="searching"}', values: "0+0x40"}
      - {series: 'quorumlb_node_identity{job="quorumlb",instance="a",node="n1"}', values: "1+0x40"}
      - {series: 'quorumlb_node_identity{job="quorumlb",instance="b",node="n2"}', values: "1+0x40"}
      - {series: 'quorumlb_node_serving{job="quorumlb",instance="a",node="n1"}', values: "1+0x40"}
      - {series: 'quorumlb_node_serving{job="quorumlb",instance="a",node="n2"}', values: "0+0x40"}
      - {series: 'quorumlb_connection_table_incomplete{job="quorumlb",instance="a"}', values: "1+0x40"}
      - {series: 'quorumlb_connection_table_incomplete{job="quorumlb",instance="b"}', values: "1+0x40"}
    alert_rule_test:
      - {eval_time: 4m30s, alertname: QuorumlbConnectionTableIncomplete}
      - eval_time: 5m30s
        alertname: QuorumlbConnectionTableIncomplete
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlb, instance: a, node: n1}
            exp_annotations:
              summary: "Node n1 forwards with an incomplete connection table: connections that move to it can break."
              runbook_url: https://wiki.example.com/lb/runbook#quorumlbconnectiontableincomplete
