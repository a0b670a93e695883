# Alert rules for ovn-ic --metrics-listen. Scrape every instance of each zone, and set the `zone` label in the
# scrape configuration. See prometheus.yml for an example.
groups:
  - name: ovn-ic
    rules:
      - alert: OvnIcDown
        expr: up{job="ovn-ic"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "ovn-ic on {{ $labels.instance }} is down"

      # Service discovery may remove the `up` series of a dead target, so also match zones that reported
      # within the last 6 hours.
      - alert: OvnIcZoneDead
        expr: >-
          max by (zone) (up{job="ovn-ic"}) == 0
          or (group by (zone) (max_over_time(ovn_ic_status[6h])) unless group by (zone) (ovn_ic_status))
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "all ovn-ic instances in zone {{ $labels.zone }} are down: routes are not being advertised or learned"

      - alert: OvnIcUnknown
        expr: absent(up{job="ovn-ic"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus has no ovn-ic targets: outages cannot be detected"

      - alert: OvnIcNoActiveInstance
        expr: max by (zone) (ovn_ic_status == bool 1) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "zone {{ $labels.zone }} has no active ovn-ic instance: routes are not being advertised or learned"

      - alert: OvnIcSeveralActive
        expr: count by (zone) (ovn_ic_status == 1) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} ovn-ic instances are active in zone {{ $labels.zone }}: check that they use the same SB database"

      # Existing traffic is unaffected, but changes are not propagated.
      - alert: OvnIcInterconnectionLost
        expr: max by (zone) (ovn_ic_findings{reason="ic-nb-recreated"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "IC-NB appears to have been reset, so zone {{ $labels.zone }} has suspended writes: run ovn-icctl doctor"

      # Traffic is unaffected, but every zone can change the rows of other zones.
      - alert: OvnIcRbacLost
        expr: max(ovn_ic_rbac_lost) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "an IC database no longer enforces RBAC, so zones are not isolated: run ovn-icctl rbac status"

      # Existing traffic is unaffected, but changes are not propagated.
      - alert: OvnIcRbacNameMismatch
        expr: max by (zone) (ovn_ic_findings{reason="rbac-name-mismatch"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "zone {{ $labels.zone }} has suspended writes because its name differs from its certificate or IC-SB row: see the ovn-ic log"

      - alert: OvnIcPaused
        expr: ovn_ic_status == 2
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "ovn-ic on {{ $labels.instance }} is paused: run ovn-appctl -t ovn-ic resume"

      - alert: OvnIcDatabaseUnreachable
        expr: >-
          ovn_ic_nb_connection_status == 0 or ovn_ic_sb_connection_status == 0
          or ovn_ic_ic_nb_connection_status == 0 or ovn_ic_ic_sb_connection_status == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "ovn-ic on {{ $labels.instance }} cannot connect to a database"

      - alert: OvnIcObjectsRefused
        expr: ovn_ic_problems > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} objects fail to reconcile on {{ $labels.instance }}: see the ovn-ic log"

      - alert: OvnIcZoneLags
        expr: max by (az) (ovn_ic_az_config_lag) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "zone {{ $labels.az }} has not acknowledged the last {{ $value }} changes: ovn-ic-nbctl --wait=sb will block"

      - alert: OvnIcTransactionsFail
        expr: rate(ovn_ic_txn_error_total[5m]) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "database servers are rejecting transactions from ovn-ic on {{ $labels.instance }}"

      - alert: OvnIcConfigErrors
        expr: max by (zone, reason) (ovn_ic_findings{reason!~"ic-nb-recreated|rbac-name-mismatch"}) > 0
        for: 15m
        labels:
          severity: info
        annotations:
          summary: "{{ $value }} likely configuration errors in zone {{ $labels.zone }} ({{ $labels.reason }}): run ovn-icctl sync --dry-run for details"
