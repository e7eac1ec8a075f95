# Prometheus' rules for quorumlb. The job that scrapes a cluster's nodes has a name that begins with quorumlb, one job for each cluster.
# Remedies: docs/operations/alerts.md. Setup: docs/operations/monitoring.md.
# runbook_url begins with the external label quorumlb_runbook, or else with the copy that Prometheus serves (--web.user-assets).
groups:
  - name: quorumlb
    rules:
      # Every node tells of all services and nodes. Who knows a leader knows what is committed; where nobody leads, all who answer count.
      - record: quorumlb:informed
        expr: |
          quorumlb_role{role="searching"} == 0
          or
          quorumlb_role{role="searching"} unless on (job) (quorumlb_role{role="searching"} == 0)
      - record: quorumlb:node_serving
        expr: avg by (job, node) (quorumlb_node_serving and on (job, instance) quorumlb:informed) >= bool 0.5
      - record: quorumlb:clock_offset_seconds
        expr: quorumlb_clock_seconds - timestamp(quorumlb_clock_seconds)

      - alert: QuorumlbServiceDown
        expr: max by (job, listener, vip) (quorumlb_service_up and on (job, instance) quorumlb:informed) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Nobody serves {{ $labels.listener }} ({{ $labels.vip }}):
            {{ with printf "quorumlb_service_reason{job=%q,listener=%q,vip=%q} and on (job, instance) quorumlb:informed" $labels.job $labels.listener $labels.vip | query }}{{ . | first | label "reason" }}{{ else }}'lbctl status' says why{{ end }}.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbservicedown'

      # A node that is out has an alert of its own; until it is back only services that lack members have one, too.
      - alert: QuorumlbServiceDegraded
        expr: |
          min by (job, listener, vip) (quorumlb_service_degraded and on (job, instance) quorumlb:informed) == 1
          unless (
            max by (job, listener, vip) (
              quorumlb_service_members_serving - quorumlb_service_members_wanted and on (job, instance) quorumlb:informed
            ) >= 0
            and on (job) (quorumlb:node_serving == 0)
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.listener }} ({{ $labels.vip }}) is served, but not by all:
            {{ with printf "quorumlb_service_reason{job=%q,listener=%q,vip=%q} and on (job, instance) quorumlb:informed" $labels.job $labels.listener $labels.vip | query }}{{ . | first | label "reason" }}{{ else }}'lbctl status' says why{{ end }}.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbservicedegraded'

      - alert: QuorumlbMembersUnobserved
        expr: min by (job, pool_name) (quorumlb_pool_members_unobserved and on (job, instance) quorumlb:informed) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            Pool {{ $labels.pool_name }} has members without fresh health check results ({{ $value }}): one that dies keeps its traffic.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbmembersunobserved'

      - alert: QuorumlbDefectContained
        expr: max by (job) (quorumlb_defects) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: An internal error keeps a pool, a listener or a task from being updated. Run lbctl doctor.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbdefectcontained'

      - alert: QuorumlbEffectFails
        expr: sum by (job, instance) (increase(quorumlb_events_total{code="effect-failed"}[10m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            A probe or another I/O operation of node {{ with printf "quorumlb_node_identity{job=%q,instance=%q}" $labels.job $labels.instance | query }}{{ . | first | label "node" }}{{ else }}{{ $labels.instance }}{{ end }}
            failed with an internal error: see event=effect-failed in its log.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbeffectfails'

      # An operator knows of a node in maintenance.
      - alert: QuorumlbNodeOutOfService
        expr: |
          quorumlb:node_serving == 0
          unless on (job, node) (quorumlb_node_other_tables > 0)
          unless on (job, node) (quorumlb_node_maintenance and on (job, instance) quorumlb:informed) == 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.node }} takes no traffic:
            {{ with printf "quorumlb_node_reason{job=%q,node=%q} and on (job, instance) quorumlb:informed" $labels.job $labels.node | query }}{{ . | first | label "reason" }}{{ else }}'lbctl cluster status' says why{{ end }}.
            The other nodes have its part.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbnodeoutofservice'

      # Also where another session still exports the VIPs, which no other alert shows.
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

      # Where no node answers there is no role to ask for: then the targets are what is left.
      - alert: QuorumlbNoQuorum
        expr: |
          (sum by (job) (quorumlb_role{role!="searching"}) or sum by (job) (0 * up{job=~"quorumlb.*"})) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            The nodes of {{ $labels.job }} have no leader: nothing can change, and a member that dies keeps its traffic.
            {{ with printf "up{job=%q} == 0" $labels.job | query }}No answer from{{ range . }} {{ .Labels.instance }}{{ end }}.{{ else }}All answer, so look at the network between them.{{ end }}
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbnoquorum'

      - alert: QuorumlbDigestDiffers
        expr: max by (job, node) (quorumlb_node_other_tables and on (job, instance) quorumlb:informed) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Node {{ $labels.node }} and the cluster do not agree on a slot table:
            {{ with printf "quorumlb_node_reason{job=%q,node=%q} and on (job, instance) quorumlb:informed" $labels.job $labels.node | query }}{{ . | first | label "reason" }}{{ else }}'lbctl cluster status' has the digests{{ end }}.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbdigestdiffers'

      # Who shows a certificate that has ended cannot be scraped any more, and who has no room stops: the last word of either counts for a while.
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
            The certificate that {{ $labels.seen_by }} see of node
            {{ with printf "last_over_time(quorumlb_node_identity{job=%q,instance=%q}[2d])" $labels.job $labels.instance | query }}{{ . | first | label "node" }}{{ else }}{{ $labels.instance }}{{ end }}
            {{ if gt $value 0.0 }}ends in {{ printf "%.1f" $value }} days{{ else }}has ended: they refuse the node{{ end }}.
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
            has {{ humanize1024 $value }}B left in the file system of {{ $labels.path }}: without room it stops.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbdisknearlyfull'

      # Against the middle one of the nodes' clocks: Prometheus' own may be the one that is wrong.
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
            is {{ printf "%.0f" $value }} s off those of the others: times in logs and of repeated writes do not fit together.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbclockoff'

      # Not for a node that the others call out of service, nor where nobody answers: these have their alerts.
      - alert: QuorumlbNotWatched
        expr: |
          (
            up{job=~"quorumlb.*"} == 0 and on (job) (up{job=~"quorumlb.*"} == 1)
            unless on (job, instance) (
              last_over_time(quorumlb_node_identity[1d]) and on (job, node) (quorumlb:node_serving == 0)
            )
          )
          or absent(up{job=~"quorumlb.*"})
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Prometheus gets no metrics of {{ with $labels.instance }}{{ . }}, although the other nodes hear it{{ else }}any node of quorumlb: no job has a name that begins so{{ end }}.
            Nobody watches its disk, its clock and its certificates.
          runbook_url: '{{ or $externalLabels.quorumlb_runbook (print $externalURL "/user/operations/alerts.md") }}#quorumlbnotwatched'
