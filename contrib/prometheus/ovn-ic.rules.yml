# Alert rules for OVN Interconnection, for Prometheus 2.42 or later. prometheus.yml shows the jobs and labels that they need.
# Page on the severity `critical`. docs/runbook.md explains each alert, and docs/monitoring.md the setup.
groups:
  # Pages. `for` outlasts a normal failover, and `keep_firing_for` outlasts a failed scrape or a restart of an exporter.
  # Several monitors report the same deployment, so their values are combined with `max` or `min`, never with `sum`.
  - name: ovn-ic-service
    interval: 2s
    rules:
      # Testing for a change, rather than the age, makes the result independent of the monitor's clock.
      # If a minute has too few scrapes to show a change, compare with the scrape before it. The 10 s allow for a slow scrape.
      - record: instance:ovn_ic_monitor_current:group
        expr: >-
          group by (instance) (
            ovn_ic_analysis_timestamp_seconds > 0
            and (
              changes(ovn_ic_analysis_timestamp_seconds[1m]) > 0
              or (
                ovn_ic_analysis_timestamp_seconds != ovn_ic_analysis_timestamp_seconds offset 70s
                unless count_over_time(ovn_ic_analysis_timestamp_seconds[1m]) > 2
              )
            )
          )

      # A database is unknown only if no monitor with current results can read it.
      - record: database:ovn_ic_database_unavailable:group
        expr: >-
          group by (az, database, state) (ovn_ic_database_state{state="not-working"} == 1)
          or min by (az, database, state) (
            ovn_ic_database_state{state="unknown"} and on (instance) instance:ovn_ic_monitor_current:group
          ) == 1

      # A controller cannot work without its databases, which have their own alerts.
      - record: cause:ovn_ic_fault:group
        expr: >-
          group by (kind, az, tenant, state, code, check, check_group, finding) (
            ovn_ic_fault
            unless (ovn_ic_fault{kind="zone", check_group="zones"} and on (az) database:ovn_ic_database_unavailable:group)
            unless (ovn_ic_fault{kind="zone", check_group="zones"} and on () database:ovn_ic_database_unavailable:group{az=""})
          )

      - record: check:ovn_ic_faulty_subjects:count
        expr: count without (az, tenant) (group without (finding) (cause:ovn_ic_fault:group))

      # Up to five tenants or zones get an alert each for one check, so that a known fault does not hide a new one. More
      # probably have a common cause, and share one alert.
      - record: alert:ovn_ic_faulty_subjects:count
        expr: check:ovn_ic_faulty_subjects:count > 5 or on (kind, state, code) cause:ovn_ic_fault:group

      # A standby controller takes over within 10 s. The monitor probes every 10 s, so one probe during a failover or a
      # leader election must not be sufficient.
      - alert: OvnIcFailed
        expr: max without (state) (alert:ovn_ic_faulty_subjects:count{state="failed"})
        for: 16s
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with or $labels.az $labels.tenant }}
            {{- if match "," $labels.az }}the connection between zones{{ else }}{{ $labels.kind }}{{ end }} {{ . }} has failed
            {{- else }}{{ if eq $labels.kind "ic" }}the IC databases{{ else }}{{ $value }} {{ $labels.kind }}s{{ end }} have failed
            {{- end }}: {{ $labels.check }}
          description: "For help, run ovn-icctl doctor --explain {{ $labels.code }}"
          help_url: src/analysis/doctor/checks/{{ $labels.check_group }}/{{ $labels.check }}.md
          runbook_url: docs/runbook.md#ovnicfailed

      # OvnIcFailed and OvnIcDegraded report the tunnels whose records a monitor reads.
      - record: tunnel:ovn_ic_tunnel_recorded:group
        expr: group by (gateway, remote_gateway, state) (ovn_ic_tunnel_recorded and on (instance) instance:ovn_ic_monitor_current:group)

      # The gateways whose watcher cannot be scraped. `up` lacks the gateway's name, so the rule keeps it from the last
      # scrape, and then from its own result. The 30 s outlast a restart, and the removal of the record by a normal exit.
      # If scrapes are further apart, two must fail in a row. The result then stays until a scrape succeeds.
      - record: instance:ovn_ic_watcher_down:group
        expr: >-
          group by (instance, gateway) (
            (last_over_time(ovn_ic_gateway_ping_state[5m]) or last_over_time(instance:ovn_ic_watcher_down:group[1h]))
            and on (instance) (
              (max_over_time(up{job="ovn-ic-gateway-ping"}[30s]) == 0 and up{job="ovn-ic-gateway-ping"} offset 31s == 0)
              or (up{job="ovn-ic-gateway-ping"} == 0 and on (instance) instance:ovn_ic_watcher_down:group)
            )
            unless on (gateway) ovn_ic_gateway_ping_state
          )

      # A watcher that is down and has left its record behind has probably died with its gateway.
      - record: remote_gateway:ovn_ic_abandoned_record:group
        expr: >-
          group by (remote_gateway) (
            label_replace(
              ovn_ic_gateway_recorded
              and on (instance) instance:ovn_ic_monitor_current:group
              and on (gateway) instance:ovn_ic_watcher_down:group,
              "remote_gateway", "$1", "gateway", "(.*)"
            )
          )

      # A tunnel that is down from its start has no record yet. If records reach a monitor, wait for that of this tunnel.
      # Also wait if the tunnel was not up before, because its record may be the first, and may be dismissed.
      # A record that still shows the tunnel as up may be from a dead gateway, so it only delays the alert.
      # A monitor dismisses a direction whose probes the configuration drops. That does not silence an abandoned record.
      - record: tunnel:ovn_ic_unrecorded_tunnel_down:group
        expr: >-
          group by (gateway, remote_gateway) (
            ovn_ic_tunnel_state{state="down"} == 1
            unless on (gateway, remote_gateway) tunnel:ovn_ic_tunnel_recorded:group{state="down"}
            unless on (gateway, remote_gateway) (
              tunnel:ovn_ic_tunnel_recorded:group{state="dismissed"}
              unless on (remote_gateway) remote_gateway:ovn_ic_abandoned_record:group
            )
            unless (
              min_over_time(ovn_ic_tunnel_state{state="down"}[1m]) == 0
              and on (gateway, remote_gateway) tunnel:ovn_ic_tunnel_recorded:group
            )
            unless (
              (ovn_ic_tunnel_state{state="down"} unless ovn_ic_tunnel_state{state="down"} offset 14s == 1)
              and on () tunnel:ovn_ic_tunnel_recorded:group
            )
            unless (
              (ovn_ic_tunnel_state{state="down"} unless ovn_ic_tunnel_state{state="down"} offset 14s == 1)
              and on () instance:ovn_ic_monitor_current:group
              unless on (gateway, remote_gateway) max_over_time(ovn_ic_tunnel_state{state="up"}[1m]) == 1
            )
          )

      # Both ends report a tunnel, so the limit for separate alerts is twice that of OvnIcFailed.
      - alert: OvnIcTunnelDown
        expr: >-
          (
            group by (gateway, remote_gateway) (tunnel:ovn_ic_unrecorded_tunnel_down:group)
            and on () count(tunnel:ovn_ic_unrecorded_tunnel_down:group) <= 10
          )
          or on () count(tunnel:ovn_ic_unrecorded_tunnel_down:group)
        for: 6s
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            probes {{ with $labels.gateway }}from {{ . }} to {{ $labels.remote_gateway }}{{ else }}on {{ $value }} tunnels{{ end }} get no reply
          runbook_url: docs/runbook.md#ovnictunneldown
          description: >-
            {{ range $i, $t := query "topk(10, ovn_ic_tunnel_state{state='down'} == 1)" | sortByLabel "gateway" }}
            {{- if $i }}, {{ end }}{{ $t.Labels.gateway }} to {{ $t.Labels.remote_gateway }} in {{ $t.Labels.remote_az }}{{ end }}

      # A monitor that loses its network cannot read any database, so all databases share one alert.
      # A monitor that has just started publishes results before a slow database has responded.
      - alert: OvnIcDatabaseUnreadable
        expr: >-
          count(database:ovn_ic_database_unavailable:group{state="unknown"})
          and on () (instance:ovn_ic_monitor_current:group unless on (instance) ovn_ic_monitor_loading == 1)
        for: 30s
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} {{ if eq $value 1.0 }}database is{{ else }}databases are{{ end }} down or unreachable: broken paths cannot be detected"
          runbook_url: docs/runbook.md#ovnicdatabaseunreadable
          description: >-
            {{ range $i, $d := query "topk(10, database:ovn_ic_database_unavailable:group{state='unknown'})" | sortByLabel "az" }}
            {{- if $i }}, {{ end }}{{ $d.Labels.database }}{{ with $d.Labels.az }} of zone {{ . }}{{ end }}{{ end }}

      - alert: OvnIcMonitorDown
        expr: absent(instance:ovn_ic_monitor_current:group)
        for: 1m
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: "no ovn-icctl monitor has current results: broken paths cannot be detected"
          runbook_url: docs/runbook.md#ovnicmonitordown

  # Lost redundancy, gaps in the monitoring, and faults that are not errors.
  - name: ovn-ic-risks
    interval: 5s
    rules:
      # The check path-lost degrades a state only for removed paths, which raise OvnIcPathsRemoved instead.
      - alert: OvnIcDegraded
        expr: max without (state) (alert:ovn_ic_faulty_subjects:count{state="degraded", check!="path-lost"})
        for: 30s
        keep_firing_for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with or $labels.az $labels.tenant }}
            {{- if match "," $labels.az }}the connection between zones{{ else }}{{ $labels.kind }}{{ end }} {{ . }} is degraded
            {{- else }}{{ if eq $labels.kind "ic" }}the IC databases{{ else }}{{ $value }} {{ $labels.kind }}s{{ end }} are degraded
            {{- end }}: {{ $labels.check }}
          description: "For help, run ovn-icctl doctor --explain {{ $labels.code }}"
          help_url: src/analysis/doctor/checks/{{ $labels.check_group }}/{{ $labels.check }}.md
          runbook_url: docs/runbook.md#ovnicdegraded

      # A removal is usually intended, so all tenants share one alert.
      - alert: OvnIcPathsRemoved
        expr: sum(max by (transit_switch) (ovn_ic_transit_removed_paths))
        for: 30s
        keep_firing_for: 1m
        labels:
          severity: info
        annotations:
          summary: "{{ $value }} path{{ if ne $value 1.0 }}s{{ end }} {{ if eq $value 1.0 }}was{{ else }}were{{ end }} removed"
          runbook_url: docs/runbook.md#ovnicpathsremoved

      # One failed controller prevents the failover in all zones, and has its own alert.
      - alert: OvnIcNoFailover
        expr: >-
          max by (az) (ovn_ic_transit_ports{state="no-failover"}) > 0
          unless on () ovn_ic_component_state{component="controller", state="not-working"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} transit port{{ if ne $value 1.0 }}s{{ end }} in zone {{ $labels.az }} cannot fail over"
          runbook_url: docs/runbook.md#ovnicnofailover

      - alert: OvnIcZoneUnknown
        expr: >-
          min by (az) (ovn_ic_zone_state{state="unknown"}) == 1
          unless on (az) database:ovn_ic_database_unavailable:group
          unless on () database:ovn_ic_database_unavailable:group{az=""}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "zone {{ $labels.az }} cannot be fully checked: run ovn-icctl status --zone {{ $labels.az }}"
          runbook_url: docs/runbook.md#ovniczoneunknown

      # Each failed scrape restarts the `for` period of the other alerts, so intermittent failures count too.
      - alert: OvnIcMonitorImpaired
        expr: >-
          group by (instance) (
            min_over_time(up{job="ovn-ic-monitor"}[30s]) == 0
            or (up{job="ovn-ic-monitor"} unless on (instance) instance:ovn_ic_monitor_current:group)
            or (ovn_ic_database_state{state="unknown"} == 1 unless on (az, database) database:ovn_ic_database_unavailable:group)
          )
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "the monitor on {{ $labels.instance }} is down, is overloaded or cannot read a database"
          runbook_url: docs/runbook.md#ovnicmonitorimpaired

      - alert: OvnIcTunnelDropsLargePackets
        expr: >-
          count by (gateway) (
            ovn_ic_tunnel_drops_large_packets == 1 unless on (gateway, remote_gateway) tunnel:ovn_ic_tunnel_recorded:group
          )
        for: 1m
        keep_firing_for: 1m
        labels:
          severity: warning
        annotations:
          summary: "packets of the size of gateway_mtu are lost on {{ $value }} of the tunnels from {{ $labels.gateway }}"
          runbook_url: docs/runbook.md#ovnictunneldropslargepackets

      - alert: OvnIcTunnelsNotProbed
        expr: >-
          group by (instance) (
            up{job="ovn-ic-gateway-ping"} == 0 or absent(up{job="ovn-ic-gateway-ping"})
            or ovn_ic_gateway_ping_state{state="unknown"} == 1 or ovn_ic_tunnel_state{state="unknown"} == 1
          )
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'ovn-icctl gateway ping --watch is not probing on {{ or $labels.instance "any gateway" }}'
          runbook_url: docs/runbook.md#ovnictunnelsnotprobed

  # The controllers of ovn-ic-tools. A fault that OvnIcFailed pages for is only a warning here.
  - name: ovn-ic
    rules:
      - alert: OvnIcDown
        expr: up{job="ovn-ic"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "ovn-ic on {{ $labels.instance }} is down"
          runbook_url: docs/runbook.md#ovnicdown

      # Service discovery may remove the `up` series of a dead target, so also match zones that reported
      # within the last 6 hours.
      - alert: OvnIcZoneDead
        expr: >-
          max by (zone) (up{job="ovn-ic"}) == 0
          or (group by (zone) (max_over_time(ovn_ic_status[6h])) unless group by (zone) (ovn_ic_status))
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "all ovn-ic instances in zone {{ $labels.zone }} are down: routes are not being advertised or learned"
          runbook_url: docs/runbook.md#ovniczonedead

      - alert: OvnIcNoActiveInstance
        expr: max by (zone) (ovn_ic_status == bool 1) == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "zone {{ $labels.zone }} has no active ovn-ic instance: routes are not being advertised or learned"
          runbook_url: docs/runbook.md#ovnicnoactiveinstance

      - alert: OvnIcSeveralActive
        expr: count by (zone) (ovn_ic_status == 1) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} ovn-ic instances are active in zone {{ $labels.zone }}: check that they use the same SB database"
          runbook_url: docs/runbook.md#ovnicseveralactive

      # Existing traffic is unaffected, but changes are not propagated. If a monitor detects the reset, OvnIcFailed pages instead.
      - alert: OvnIcInterconnectionLost
        expr: >-
          max by (zone) (ovn_ic_findings{reason="ic-nb-recreated"}) > 0
          unless on () cause:ovn_ic_fault:group{state="failed", check="foreign-ic-database"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "IC-NB appears to have been reset, so zone {{ $labels.zone }} has suspended writes: run ovn-icctl doctor"
          runbook_url: docs/runbook.md#ovnicinterconnectionlost

      # Traffic is unaffected, but every zone can change the rows of other zones.
      - alert: OvnIcRbacLost
        expr: max(ovn_ic_rbac_lost) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "an IC database no longer enforces RBAC, so zones are not isolated: run ovn-icctl rbac status"
          runbook_url: docs/runbook.md#ovnicrbaclost

      # Existing traffic is unaffected, but changes are not propagated.
      - alert: OvnIcRbacNameMismatch
        expr: max by (zone) (ovn_ic_findings{reason="rbac-name-mismatch"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "zone {{ $labels.zone }} has suspended writes because its name differs from its certificate or IC-SB row: see the ovn-ic log"
          runbook_url: docs/runbook.md#ovnicrbacnamemismatch

      - alert: OvnIcPaused
        expr: ovn_ic_status == 2
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "ovn-ic on {{ $labels.instance }} is paused: run ovn-appctl -t ovn-ic resume"
          runbook_url: docs/runbook.md#ovnicpaused

      - alert: OvnIcDatabaseUnreachable
        expr: >-
          ovn_ic_nb_connection_status == 0 or ovn_ic_sb_connection_status == 0
          or ovn_ic_ic_nb_connection_status == 0 or ovn_ic_ic_sb_connection_status == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "ovn-ic on {{ $labels.instance }} cannot connect to a database"
          runbook_url: docs/runbook.md#ovnicdatabaseunreachable

      - alert: OvnIcObjectsRefused
        expr: ovn_ic_problems > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} {{ if eq $value 1.0 }}object fails{{ else }}objects fail{{ end }} to reconcile on {{ $labels.instance }}: see the ovn-ic log"
          runbook_url: docs/runbook.md#ovnicobjectsrefused

      - alert: OvnIcTransactionsFail
        expr: rate(ovn_ic_txn_error_total[5m]) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "database servers are rejecting transactions from ovn-ic on {{ $labels.instance }}"
          runbook_url: docs/runbook.md#ovnictransactionsfail

      - alert: OvnIcConfigErrors
        expr: max by (zone, reason) (ovn_ic_findings{reason!~"ic-nb-recreated|rbac-name-mismatch"}) > 0
        for: 15m
        labels:
          severity: info
        annotations:
          summary: "{{ $value }} likely configuration error{{ if ne $value 1.0 }}s{{ end }} in zone {{ $labels.zone }} ({{ $labels.reason }}): run ovn-icctl sync --dry-run for details"
          runbook_url: docs/runbook.md#ovnicconfigerrors
