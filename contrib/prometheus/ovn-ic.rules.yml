# Alert rules for ovn-ic --metrics-listen. Scrape every instance of a zone; the label `zone` is to be set by the scrape configuration,
# see prometheus.yml beside this file.
groups:
  - name: ovn-ic
    rules:
      - alert: OvnIcDown
        expr: up{job="ovn-ic"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "ovn-ic on {{ $labels.instance }} does not answer"

      # Of the dead there is nothing but `up`; and not even that where targets are discovered: then it is what was there within the last hours.
      - alert: OvnIcZoneDead
        expr: >-
          max by (zone) (up{job="ovn-ic"}) == 0
          or (group by (zone) (max_over_time(ovn_ic_status[6h])) unless group by (zone) (ovn_ic_status))
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "no ovn-ic of zone {{ $labels.zone }} answers: nothing is advertised or learned"

      - alert: OvnIcUnknown
        expr: absent(up{job="ovn-ic"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus knows of no ovn-ic: nobody would tell if all of them were dead"

      - alert: OvnIcNobodyActive
        expr: max by (zone) (ovn_ic_status == bool 1) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "no ovn-ic of zone {{ $labels.zone }} is active: nothing is advertised or learned"

      - alert: OvnIcSeveralActive
        expr: count by (zone) (ovn_ic_status == 1) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} instances of zone {{ $labels.zone }} say that they are active: do they use the same southbound database?"

      # Packets go on as before, but nothing new gets through.
      - alert: OvnIcInterconnectionLost
        expr: max by (zone) (ovn_ic_findings{reason="ic-nb-recreated"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the northbound interconnection database lacks what zone {{ $labels.zone }} has from it, so that nothing is written: ovn-ic doctor"

      - alert: OvnIcPaused
        expr: ovn_ic_status == 2
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "ovn-ic on {{ $labels.instance }} is paused; to go on: ovn-appctl -t ovn-ic resume"

      - alert: OvnIcDatabaseUnreachable
        expr: >-
          ovn_ic_nb_connection_status == 0 or ovn_ic_sb_connection_status == 0
          or ovn_ic_ic_nb_connection_status == 0 or ovn_ic_ic_sb_connection_status == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "ovn-ic on {{ $labels.instance }} can't reach a database"

      - alert: OvnIcObjectsRefused
        expr: ovn_ic_problems > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} objects can't be brought in order by ovn-ic on {{ $labels.instance }}; its log names them"

      - alert: OvnIcZoneLags
        expr: max by (az) (ovn_ic_az_config_lag) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "zone {{ $labels.az }} has not followed the last {{ $value }} changes: ovn-ic-nbctl --wait=sb waits for it"

      - alert: OvnIcTransactionsFail
        expr: rate(ovn_ic_txn_error_total[5m]) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "servers refuse transactions of ovn-ic on {{ $labels.instance }}"

      - alert: OvnIcMistakes
        expr: max by (zone, reason) (ovn_ic_findings{reason!="ic-nb-recreated"}) > 0
        for: 15m
        labels:
          severity: info
        annotations:
          summary: "{{ $value }} likely mistakes in the configuration of zone {{ $labels.zone }} ({{ $labels.reason }}): ovn-ic sync --dry-run says which"
