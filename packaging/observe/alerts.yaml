# Prometheus alerting rules for quorumlb. Use one scrape job per cluster, with a name that starts with "quorumlb".
# Remedies: docs/operations/alerts.md. Setup: docs/operations/monitoring.md.
# runbook_url uses the external label quorumlb_runbook, or else the copy of docs/ that Prometheus serves (--web.user-assets).
groups:
  - name: quorumlb
    rules:
      # Every node reports on all services and nodes. Trust the nodes that know a leader, or all scraped nodes if there is no leader.
      - record: quorumlb:informed
        expr: |
          quorumlb_role{role="searching"} == 0
          or
          quorumlb_role{role="searching"} unless on (job) (quorumlb_role{role="searching"} == 0)
      - record: quorumlb:node_serving
        expr: avg by (job, node) (quorumlb_node_serving and on (job, instance) quorumlb:informed) >= bool 0.5
      - record: quorumlb:witness_up
        expr: avg by (job, node) (quorumlb_witness_up and on (job, instance) quorumlb:informed) >= bool 0.5
      - record: quorumlb:clock_offset_seconds
        expr: quorumlb_clock_seconds - timestamp(quorumlb_clock_seconds)

      - alert: QuorumlbServiceDown
        expr: max by (job, listener, vip) (quorumlb_service_up and on (job, instance) quorumlb:informed) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Service {{ $labels.listener }} ({{ $labels.vip }}) is down:
            {{ with printf "quorumlb_service_reason{job=%q,listener=%q,vip=%q} and on (job, instance) quorumlb:informed" $labels.job $labels.listener $labels.vip | query }}{{ . | first | label "reason" }}{{ else }}see 'lbctl status'{{ end }}.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbservicedown'

      # A node that is not forwarding has its own alert. While it is out, only services that also lack members alert.
      - alert: QuorumlbServiceDegraded
        expr: |
          min by (job, listener, vip) (quorumlb_service_degraded and on (job, instance) quorumlb:informed) == 1
          unless (
            max by (job, listener, vip) (
              quorumlb_service_members_serving - quorumlb_service_members_wanted and on (job, instance) quorumlb:informed
            ) >= 0
            and on (job) (quorumlb:node_serving == 0)
          )
          unless on (job, vip) (quorumlb_vip_conflicts > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Service {{ $labels.listener }} ({{ $labels.vip }}) is degraded:
            {{ with printf "quorumlb_service_reason{job=%q,listener=%q,vip=%q} and on (job, instance) quorumlb:informed" $labels.job $labels.listener $labels.vip | query }}{{ . | first | label "reason" }}{{ else }}see 'lbctl status'{{ end }}.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbservicedegraded'

      - alert: QuorumlbVipConflict
        expr: max by (job, vip) (quorumlb_vip_conflicts and on (job, instance) quorumlb:informed) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Another host also answers for VIP {{ $labels.vip }}, so some clients bypass the load balancer. Run lbctl doctor.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbvipconflict'

      # Only the leader reports it.
      - alert: QuorumlbSecondPrimary
        expr: max by (job, object) (quorumlb_condition{code="second-primary"}) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Two members of {{ $labels.object }} claim to be the primary. Only one gets traffic. Run lbctl status.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbsecondprimary'

      - alert: QuorumlbVipFlapping
        expr: max by (job, vip) (changes(quorumlb_vip_revision[15m])) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The ownership of VIP {{ $labels.vip }} changed {{ $value }} times in 15 minutes.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbvipflapping'

      - alert: QuorumlbMembersUnobserved
        expr: min by (job, pool_name) (quorumlb_pool_members_unobserved and on (job, instance) quorumlb:informed) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            Pool {{ $labels.pool_name }} has members without fresh health check results ({{ $value }}): a failed member would keep receiving traffic.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbmembersunobserved'

      - alert: QuorumlbDefectContained
        expr: max by (job) (quorumlb_defects) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: An internal error keeps a pool, a listener or a task from being updated. Run lbctl doctor.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbdefectcontained'

      - alert: QuorumlbSourcePortsExhausted
        expr: sum by (job, instance) (increase(quorumlb_dropped_packets_total{cause=~"no_source_port|conntrack_full"}[10m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Source NAT on {{ $labels.instance }} drops new connections for lack of ports. Run lbctl doctor.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbsourceportsexhausted'

      - alert: QuorumlbConnectionTableFull
        expr: quorumlb_connection_table_usage_ratio >= 0.9
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The connection table of {{ $labels.instance }} is nearly full. Run lbctl doctor.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbconnectiontablefull'

      - alert: QuorumlbKernelLimit
        expr: quorumlb_kernel_limit_usage_ratio >= 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The kernel limit {{ $labels.limit }} of {{ $labels.instance }} is nearly reached. Run lbctl doctor.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbkernellimit'

      - alert: QuorumlbEffectFails
        expr: sum by (job, instance) (increase(quorumlb_events_total{code="effect-failed"}[10m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            A probe or another I/O operation of node {{ with printf "quorumlb_node_identity{job=%q,instance=%q}" $labels.job $labels.instance | query }}{{ . | first | label "node" }}{{ else }}{{ $labels.instance }}{{ end }}
            failed with an internal error: see event=effect-failed in its log.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbeffectfails'

      # Maintenance is intentional, so it does not alert.
      - alert: QuorumlbNodeOutOfService
        expr: |
          quorumlb:node_serving == 0
          unless on (job, node) (quorumlb_node_other_tables > 0)
          unless on (job, node) (quorumlb_node_maintenance and on (job, instance) quorumlb:informed) == 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.node }} is not forwarding:
            {{ with printf "quorumlb_node_reason{job=%q,node=%q} and on (job, instance) quorumlb:informed" $labels.job $labels.node | query }}{{ . | first | label "reason" }}{{ else }}see 'lbctl cluster status'{{ end }}.
            Its traffic goes to the remaining nodes.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbnodeoutofservice'

      # A cluster of one node is not expected to be redundant.
      - alert: QuorumlbNotRedundant
        expr: |
          max by (job) (quorumlb_redundancy{state="at_risk"})
          and on (job) (count by (job, instance) (quorumlb_node_maintenance) > 1)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} has a single point of failure:
            {{ with printf "quorumlb_redundancy{job=%q,state='at_risk'}" $labels.job | query }}{{ . | first | label "reason" }}{{ else }}see 'lbctl cluster status'{{ end }}.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbnotredundant'

      - alert: QuorumlbWitnessDown
        expr: |
          quorumlb:witness_up == 0
          unless on (job, node) (quorumlb_node_maintenance and on (job, instance) quorumlb:informed) == 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: >-
            Witness {{ $labels.node }} does not vote: the loss of another node can stop failovers.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbwitnessdown'

      - alert: QuorumlbWitnessBlind
        expr: max by (job, node) (quorumlb_condition{code="witness-blind"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Witness {{ $labels.node }} cannot check some members: they get no verdict once another node is lost. Run lbctl doctor.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbwitnessblind'

      # Two forwarders that differ both stay in service, so no other alert fires.
      - alert: QuorumlbHashDiffers
        expr: max by (job, node) (quorumlb_condition{code="slot-function"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            The switch of {{ $labels.node }} does not hash like the others: connections that move can break. Run lbctl doctor.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbhashdiffers'

      # A node that stays out of traffic for it, or has no leader, raises another alert.
      - alert: QuorumlbConnectionTableIncomplete
        expr: |
          (quorumlb_connection_table_incomplete == 1 and on (job, instance) quorumlb_role{role="searching"} == 0)
          * on (job, instance) group_left (node) quorumlb_node_identity
          and on (job, node) quorumlb:node_serving == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.node }} forwards with an incomplete connection table: connections that move to it can break.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbconnectiontableincomplete'

      # The node reports the condition after a minute, and never in a cluster of one.
      - alert: QuorumlbConnectionsUnprotected
        expr: quorumlb_condition{code="connections-unprotected"} == 1
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.node }} has source NAT connections that another node lacks: a failover can break them. Run lbctl doctor.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbconnectionsunprotected'

      - alert: QuorumlbConnectionLogIncomplete
        expr: increase(quorumlb_connection_log_lost_records_total[10m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The connection log of {{ $labels.instance }} is losing records. Check its destination.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbconnectionlogincomplete'

      # Also fires while another session still exports the VIPs, a case that no other alert covers.
      - alert: QuorumlbBgpSessionDown
        expr: |
          (quorumlb_bgp_session_up == 0) * on (job, instance) group_left (node) quorumlb_node_identity
          unless on (job, node) (quorumlb_node_maintenance and on (job, instance) quorumlb:informed) == 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: >-
            BGP session {{ $labels.session }} of node {{ $labels.node }} is not Established: the node gets no traffic through it.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbbgpsessiondown'

      # If no node can be scraped there is no role metric, so fall back to the scrape targets.
      - alert: QuorumlbNoQuorum
        expr: |
          (sum by (job) (quorumlb_role{role!="searching"}) or sum by (job) (0 * up{job=~"quorumlb.*"})) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} has no leader: writes fail, and a failed member would keep receiving traffic.
            {{ with printf "up{job=%q} == 0" $labels.job | query }}Unreachable:{{ range . }} {{ .Labels.instance }}{{ end }}.{{ else }}All nodes can be scraped, so check the network between them.{{ end }}
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbnoquorum'

      - alert: QuorumlbDigestDiffers
        expr: max by (job, node) (quorumlb_node_other_tables and on (job, instance) quorumlb:informed) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Node {{ $labels.node }} disagrees with the cluster on a slot table:
            {{ with printf "quorumlb_node_reason{job=%q,node=%q} and on (job, instance) quorumlb:informed" $labels.job $labels.node | query }}{{ . | first | label "reason" }}{{ else }}see the digests in 'lbctl cluster status'{{ end }}.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbdigestdiffers'

      # An expired certificate or a full disk also stops the scrapes, so the next two alerts use the last sample for a while.
      - alert: QuorumlbCertificateEnds
        expr: |
          (
            (
              label_replace(last_over_time(quorumlb_certificate_not_after_seconds[2d]), "seen_by", "clients", "", "")
              or
              label_replace(last_over_time(quorumlb_peer_certificate_not_after_seconds[2d]), "seen_by", "other nodes", "", "")
            ) - time()
          ) / (24 * 3600) < 14
          and on (job, instance) up
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            The certificate that node
            {{ with printf "last_over_time(quorumlb_node_identity{job=%q,instance=%q}[2d])" $labels.job $labels.instance | query }}{{ . | first | label "node" }}{{ else }}{{ $labels.instance }}{{ end }}
            presents to {{ $labels.seen_by }}
            {{ if gt $value 0.0 }}expires in {{ printf "%.1f" $value }} days{{ else }}has expired, so they reject the node{{ end }}.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbcertificateends'

      - alert: QuorumlbDiskNearlyFull
        expr: |
          (
            last_over_time(disk_free_bytes{job=~"quorumlb.*"}[1h]) < 256 * 1024 * 1024
            or
            last_over_time(disk_free_bytes{job=~"quorumlb.*"}[1h]) < 0.1 * last_over_time(disk_total_bytes{job=~"quorumlb.*"}[1h])
          )
          and on (job, instance) up
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ with printf "last_over_time(quorumlb_node_identity{job=%q,instance=%q}[1h])" $labels.job $labels.instance | query }}{{ . | first | label "node" }}{{ else }}{{ $labels.instance }}{{ end }}
            has {{ humanize1024 $value }}B free on the file system of {{ $labels.path }}. A full disk limits configuration changes.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbdisknearlyfull'

      # The minimum ignores a node that lags, and the last sample bridges restarts. The age is +Inf before the first backup.
      - alert: QuorumlbBackupOld
        expr: min by (job) (last_over_time(quorumlb_backup_age_seconds[2h])) > 24 * 3600
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ if lt $value 1e10 }}The last backup is {{ humanizeDuration $value }} old{{ else }}The cluster has recorded no backup{{ end }}.
            Check the job that runs 'lbctl backup'.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbbackupold'

      - alert: QuorumlbApiOverloaded
        expr: sum by (job, instance) (rate(quorumlb_api_shed_total[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ with printf "quorumlb_node_identity{job=%q,instance=%q}" $labels.job $labels.instance | query }}{{ . | first | label "node" }}{{ else }}{{ $labels.instance }}{{ end }}
            is overloaded and rejects API calls. Its log names a caller in event=api-overloaded.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbapioverloaded'

      # Compares with the median of the nodes' clocks, because Prometheus' own clock may be wrong.
      - alert: QuorumlbClockOff
        expr: |
          abs(
            quorumlb:clock_offset_seconds
            - on (job) group_left () quantile by (job) (0.5, quorumlb:clock_offset_seconds)
          ) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The clock of node {{ with printf "quorumlb_node_identity{job=%q,instance=%q}" $labels.job $labels.instance | query }}{{ . | first | label "node" }}{{ else }}{{ $labels.instance }}{{ end }}
            differs from the cluster median by {{ printf "%.0f" $value }} s: timestamps in logs and of retried writes are inconsistent.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbclockoff'

      # Excludes nodes that are out of service and clusters with no reachable node, which have their own alerts.
      - alert: QuorumlbNotWatched
        expr: |
          (
            up{job=~"quorumlb.*"} == 0 and on (job) (up{job=~"quorumlb.*"} == 1)
            unless on (job, instance) (
              last_over_time(quorumlb_node_identity[1d]) and on (job, node) (quorumlb:node_serving == 0 or quorumlb:witness_up == 0)
            )
          )
          or absent(up{job=~"quorumlb.*"})
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Prometheus cannot scrape {{ with $labels.instance }}{{ . }}, although the other nodes reach it{{ else }}any node: no job name starts with quorumlb{{ end }}.
            Disk, clock and certificates are not monitored.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbnotwatched'
