# promtool test rules ovn-ic.service.test.yml
# The alerts that are based on ovn-icctl monitor and gateway ping --watch. Each test lists all alerts that fire.
rule_files: [ovn-ic.rules.yml]
evaluation_interval: 10s
group_eval_order: [ovn-ic-service, ovn-ic-risks, ovn-ic]
tests:
  - name: a failover, a leader election and blocked paths raise no alert
    interval: 10s
    input_series:
      - &m1 { series: 'ovn_ic_analysis_timestamp_seconds{instance="m1"}', values: "1+10x60" }
      - &ping { series: 'up{job="ovn-ic-gateway-ping", instance="g1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="tenant", tenant="ts1", code="IC0412", check="port-disabled", check_group="ports", state="failed", instance="m1"}', values: "_ 1 stale" }
      - { series: 'ovn_ic_fault{kind="zone", az="az1", code="IC0205", check="controller-not-responding", check_group="zones", state="failed", instance="m1"}', values: "_ 1 1 stale" }
      - { series: 'ovn_ic_fault{kind="ic", code="IC0903", check="server-without-quorum", check_group="servers", state="failed", instance="m1"}', values: "_x4 1 1 stale" }
      - { series: 'ovn_ic_fault{kind="ic", code="IC0907", check="server-unreachable", check_group="servers", state="degraded", instance="m1"}', values: "_ 1 1 1 stale" }
      - { series: 'ovn_ic_paths{verdict="blocked", instance="m1"}', values: "9x60" }
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g2", remote_az="az2", state="down", instance="g1"}', values: "0 1 0x58" }
      - { series: 'ovn_ic_component_state{az="az1", component="controller", state="not-working", instance="m1"}', values: "0 1 1 0x57" }
      - { series: 'ovn_ic_database_state{database="OVN_IC_Southbound", state="not-working", instance="m1"}', values: "0x3 1 1 0x54" }
      - { series: 'ovn_ic_gateway_ping_state{state="standby", instance="g1"}', values: "1x60" }
    promql_expr_test:
      - expr: &firing 'group without (alertstate) (ALERTS{alertstate="firing"})'
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 9m
        exp_samples: []
  - name: two monitors report a failed tenant once, and a failed scrape does not resolve the alert
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_fault{kind="tenant", tenant="ts1", code="IC0412", check="port-disabled", check_group="ports", state="failed", instance="m1"}', values: "1 1 1 stale 1 stale" }
      - { series: 'ovn_ic_fault{kind="tenant", tenant="ts1", code="IC0412", check="port-disabled", check_group="ports", state="failed", instance="m2"}', values: "1 1 1 stale 1 stale" }
    promql_expr_test:
      - expr: *firing
        eval_time: 20s
        exp_samples:
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="tenant", tenant="ts1", code="IC0412", check="port-disabled", check_group="ports"}', value: 1 }
      - expr: *firing
        eval_time: 30s
        exp_samples:
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="tenant", tenant="ts1", code="IC0412", check="port-disabled", check_group="ports"}', value: 1 }
      - expr: *firing
        eval_time: 2m
        exp_samples: []
    alert_rule_test:
      - eval_time: 20s
        alertname: OvnIcFailed
        exp_alerts:
          - exp_labels: { severity: critical, kind: tenant, tenant: ts1, code: IC0412, check: port-disabled, check_group: ports }
            exp_annotations:
              summary: "tenant ts1 has failed: port-disabled"
              description: For help, run ovn-icctl doctor --explain IC0412
              help_url: src/analysis/doctor/checks/ports/port-disabled.md
              runbook_url: docs/runbook.md#ovnicfailed
  - name: a tunnel with two suspects pages once, and names both zones
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_fault{kind="zone", az="az1,az2", code="IC0112", check="tunnel-down", check_group="gateways", state="failed", instance="m1"}', values: "1x60" }
    alert_rule_test:
      - eval_time: 20s
        alertname: OvnIcFailed
        exp_alerts:
          - exp_labels: { severity: critical, kind: zone, az: "az1,az2", code: IC0112, check: tunnel-down, check_group: gateways }
            exp_annotations:
              summary: "the connection between zones az1,az2 has failed: tunnel-down"
              description: For help, run ovn-icctl doctor --explain IC0112
              help_url: src/analysis/doctor/checks/gateways/tunnel-down.md
              runbook_url: docs/runbook.md#ovnicfailed
  - name: a degraded tenant warns, and does not page
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_fault{kind="tenant", tenant="ts1", code="IC0650", check="broken-path", check_group="routes", state="degraded", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="OvnIcDegraded", severity="warning", kind="tenant", tenant="ts1", code="IC0650", check="broken-path", check_group="routes"}', value: 1 }
    alert_rule_test:
      - eval_time: 2m
        alertname: OvnIcDegraded
        exp_alerts:
          - exp_labels: { severity: warning, kind: tenant, tenant: ts1, code: IC0650, check: broken-path, check_group: routes }
            exp_annotations:
              summary: "tenant ts1 is degraded: broken-path"
              description: For help, run ovn-icctl doctor --explain IC0650
              help_url: src/analysis/doctor/checks/routes/broken-path.md
              runbook_url: docs/runbook.md#ovnicdegraded
  - name: removed paths of two tenants raise one alert of severity info
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_transit_removed_paths{transit_switch="ts1", instance="m1"}', values: "2x60" }
      - { series: 'ovn_ic_transit_removed_paths{transit_switch="ts2", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="tenant", tenant="ts1", code="IC0655", check="path-lost", check_group="routes", state="degraded", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="OvnIcPathsRemoved", severity="info"}', value: 1 }
    alert_rule_test:
      - eval_time: 2m
        alertname: OvnIcPathsRemoved
        exp_alerts:
          - exp_labels: { severity: info }
            exp_annotations:
              summary: "3 paths were removed"
              runbook_url: docs/runbook.md#ovnicpathsremoved
  - name: five failed tenants have an alert each, six share one, and another check has its own
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_fault{kind="tenant", tenant="ts1", code="IC0412", check="port-disabled", check_group="ports", state="failed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="tenant", tenant="ts2", code="IC0412", check="port-disabled", check_group="ports", state="failed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="tenant", tenant="ts3", code="IC0412", check="port-disabled", check_group="ports", state="failed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="tenant", tenant="ts4", code="IC0412", check="port-disabled", check_group="ports", state="failed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="tenant", tenant="ts5", code="IC0412", check="port-disabled", check_group="ports", state="failed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="tenant", tenant="ts6", code="IC0412", check="port-disabled", check_group="ports", state="failed", instance="m1"}', values: "_x6 1x54" }
      - { series: 'ovn_ic_fault{kind="tenant", tenant="ts1", code="IC0655", check="path-lost", check_group="routes", state="failed", instance="m1"}', values: "_x24 1x36" }
    promql_expr_test:
      - expr: *firing
        eval_time: 20s
        exp_samples:
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="tenant", tenant="ts1", code="IC0412", check="port-disabled", check_group="ports"}', value: 1 }
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="tenant", tenant="ts2", code="IC0412", check="port-disabled", check_group="ports"}', value: 1 }
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="tenant", tenant="ts3", code="IC0412", check="port-disabled", check_group="ports"}', value: 1 }
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="tenant", tenant="ts4", code="IC0412", check="port-disabled", check_group="ports"}', value: 1 }
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="tenant", tenant="ts5", code="IC0412", check="port-disabled", check_group="ports"}', value: 1 }
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="tenant", code="IC0412", check="port-disabled", check_group="ports"}', value: 1 }
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="tenant", code="IC0412", check="port-disabled", check_group="ports"}', value: 1 }
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="tenant", tenant="ts1", code="IC0655", check="path-lost", check_group="routes"}', value: 1 }
    alert_rule_test:
      - eval_time: 3m
        alertname: OvnIcFailed
        exp_alerts:
          - exp_labels: { severity: critical, kind: tenant, code: IC0412, check: port-disabled, check_group: ports }
            exp_annotations:
              summary: "6 tenants have failed: port-disabled"
              description: For help, run ovn-icctl doctor --explain IC0412
              help_url: src/analysis/doctor/checks/ports/port-disabled.md
              runbook_url: docs/runbook.md#ovnicfailed
  - name: a reset of IC-NB that a monitor and a controller detect pages once
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_fault{kind="ic", code="IC0211", check="foreign-ic-database", check_group="zones", state="failed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_findings{zone="az1", reason="ic-nb-recreated"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="ic", code="IC0211", check="foreign-ic-database", check_group="zones"}', value: 1 }
  - name: each end of a tunnel has an alert, and more than ten share one
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g2", remote_az="az2", state="down", instance="g1"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_state{gateway="g2", remote_gateway="g1", remote_az="az1", state="down", instance="g2"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_state{gateway="h1", remote_gateway="g1", remote_az="az1", state="down"}', values: "0x5 1x54" }
      - { series: 'ovn_ic_tunnel_state{gateway="h2", remote_gateway="g1", remote_az="az1", state="down"}', values: "0x5 1x54" }
      - { series: 'ovn_ic_tunnel_state{gateway="h3", remote_gateway="g1", remote_az="az1", state="down"}', values: "0x5 1x54" }
      - { series: 'ovn_ic_tunnel_state{gateway="h4", remote_gateway="g1", remote_az="az1", state="down"}', values: "0x5 1x54" }
      - { series: 'ovn_ic_tunnel_state{gateway="h5", remote_gateway="g1", remote_az="az1", state="down"}', values: "0x5 1x54" }
      - { series: 'ovn_ic_tunnel_state{gateway="h6", remote_gateway="g1", remote_az="az1", state="down"}', values: "0x5 1x54" }
      - { series: 'ovn_ic_tunnel_state{gateway="h7", remote_gateway="g1", remote_az="az1", state="down"}', values: "0x5 1x54" }
      - { series: 'ovn_ic_tunnel_state{gateway="h8", remote_gateway="g1", remote_az="az1", state="down"}', values: "0x5 1x54" }
      - { series: 'ovn_ic_tunnel_state{gateway="h9", remote_gateway="g1", remote_az="az1", state="down"}', values: "0x5 1x54" }
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="OvnIcTunnelDown", severity="critical"}', value: 1 }
    alert_rule_test:
      - eval_time: 30s
        alertname: OvnIcTunnelDown
        exp_alerts:
          - exp_labels: { severity: critical, gateway: g1, remote_gateway: g2 }
            exp_annotations:
              summary: "probes from g1 to g2 get no reply"
              description: "g1 to g2 in az2, g2 to g1 in az1"
              runbook_url: docs/runbook.md#ovnictunneldown
          - exp_labels: { severity: critical, gateway: g2, remote_gateway: g1 }
            exp_annotations:
              summary: "probes from g2 to g1 get no reply"
              description: "g1 to g2 in az2, g2 to g1 in az1"
              runbook_url: docs/runbook.md#ovnictunneldown
  - name: a recorded tunnel has no alert of its own while its monitor is current
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_analysis_timestamp_seconds{instance="m2"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g2", state="down", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g3", state="down", instance="m2"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g4", state="down", instance="m1"}', values: "_x3 1x56" }
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g2", state="down"}', values: "0 0 1x58" }
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g3", state="down"}', values: "0 0 1x58" }
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g4", state="down"}', values: "_ _ 1x58" }
      - { series: 'ovn_ic_tunnel_drops_large_packets{gateway="g1", remote_gateway="g2"}', values: "1x60" }
    promql_expr_test:
      - expr: &tunnel-alerts 'group without (alertstate) (ALERTS{alertstate="firing", alertname=~"OvnIcTunnel.*"})'
        eval_time: 50s
        exp_samples: &unrecorded
          - { labels: '{alertname="OvnIcTunnelDown", severity="critical", gateway="g1", remote_gateway="g3"}', value: 1 }
      - expr: *tunnel-alerts
        eval_time: 4m
        exp_samples: *unrecorded
  - name: a dismissed direction raises no alert while its monitor is current
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_analysis_timestamp_seconds{instance="m2"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g2", state="up", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g2", state="dismissed", instance="m1"}', values: "_x3 1x56" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g3", state="dismissed", instance="m2"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g3", remote_gateway="g1", state="dismissed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g2", state="down"}', values: "0 0 1x58" }
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g3", state="down"}', values: "0 0 1x58" }
      - { series: 'ovn_ic_tunnel_state{gateway="g3", remote_gateway="g1", state="down"}', values: "0 0 1x58" }
    promql_expr_test:
      - { expr: *tunnel-alerts, eval_time: 50s, exp_samples: *unrecorded }
      - { expr: *tunnel-alerts, eval_time: 4m, exp_samples: *unrecorded }
  - name: a dismissed direction pages for as long as the other watcher is down and its record exists
    interval: 10s
    input_series:
      - { series: 'ovn_ic_analysis_timestamp_seconds{instance="m1"}', values: "1+10x150" }
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g3", state="down"}', values: "1x150" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g3", state="dismissed", instance="m1"}', values: "1x150" }
      - { series: 'up{job="ovn-ic-gateway-ping", instance="host-g3"}', values: "1x11 0x119 1x18" }
      - { series: 'ovn_ic_gateway_ping_state{gateway="g3", state="probing", instance="host-g3"}', values: "1x11 stale _x119 1x18" }
      - { series: 'ovn_ic_gateway_recorded{gateway="g3", instance="m1"}', values: "1x150" }
      # The record is too old to show a state after eleven minutes.
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g3", state="up", instance="m1"}', values: "1x77 stale" }
    promql_expr_test:
      - { expr: &tunnel-page 'group without (alertstate) (ALERTS{alertstate="firing", alertname="OvnIcTunnelDown"})', eval_time: 2m, exp_samples: [] }
      - { expr: *tunnel-page, eval_time: 3m, exp_samples: *unrecorded }
      - { expr: *tunnel-page, eval_time: 21m, exp_samples: *unrecorded }
      - { expr: *tunnel-page, eval_time: 24m, exp_samples: [] }
  - name: a dismissed direction does not page without evidence that the other gateway has died
    interval: 10s
    input_series:
      - *m1
      # The other zone has no watcher.
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g2", state="down"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g2", state="dismissed", instance="m1"}', values: "1x60" }
      # The watcher works.
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g3", state="down"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g3", state="dismissed", instance="m1"}', values: "1x60" }
      - { series: 'up{job="ovn-ic-gateway-ping", instance="host-g3"}', values: "1x60" }
      - { series: 'ovn_ic_gateway_ping_state{gateway="g3", state="probing", instance="host-g3"}', values: "1x60" }
      - { series: 'ovn_ic_gateway_recorded{gateway="g3", instance="m1"}', values: "1x60" }
      # The watcher was stopped, and the monitor sees the removal of its record a little later.
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g4", state="down"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g4", state="dismissed", instance="m1"}', values: "1x60" }
      - { series: 'up{job="ovn-ic-gateway-ping", instance="host-g4"}', values: "1x11 0x48" }
      - { series: 'ovn_ic_gateway_ping_state{gateway="g4", state="probing", instance="host-g4"}', values: "1x11 stale" }
      - { series: 'ovn_ic_gateway_recorded{gateway="g4", instance="m1"}', values: "1x13 stale" }
      # The watcher was killed and restarted.
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g5", state="down"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g5", state="dismissed", instance="m1"}', values: "1x60" }
      - { series: 'up{job="ovn-ic-gateway-ping", instance="host-g5"}', values: "1x11 0 0 1x46" }
      - { series: 'ovn_ic_gateway_ping_state{gateway="g5", state="probing", instance="host-g5"}', values: "1x11 stale _ 1x46" }
      - { series: 'ovn_ic_gateway_recorded{gateway="g5", instance="m1"}', values: "1x60" }
      # The watcher works, and is not a scrape target.
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g6", state="down"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g6", state="dismissed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_gateway_recorded{gateway="g6", instance="m1"}', values: "1x60" }
      # The watcher has a new address, and the old one is still a target.
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g7", state="down"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g7", state="dismissed", instance="m1"}', values: "1x60" }
      - { series: 'up{job="ovn-ic-gateway-ping", instance="host-g7"}', values: "1x11 0x48" }
      - { series: 'ovn_ic_gateway_ping_state{gateway="g7", state="probing", instance="host-g7"}', values: "1x11 stale" }
      - { series: 'ovn_ic_gateway_recorded{gateway="g7", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_gateway_ping_state{gateway="g7", state="probing", instance="new-g7"}', values: "_x12 1x48" }
    promql_expr_test:
      - { expr: &any-tunnel-page 'count_over_time(ALERTS{alertstate="firing", alertname="OvnIcTunnelDown"}[10m])', eval_time: 9m, exp_samples: [] }
  - name: with scrapes a minute apart, a dead watcher pages without a gap, and a restarted one does not page
    interval: 1m
    input_series:
      - { series: 'ovn_ic_analysis_timestamp_seconds{instance="m1"}', values: "1+60x20" }
      - { series: 'up{job="ovn-ic-monitor", instance="m1"}', values: "1x20" }
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g3", state="down"}', values: "0 0 1x18" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g3", state="dismissed", instance="m1"}', values: "1x20" }
      - { series: 'up{job="ovn-ic-gateway-ping", instance="host-g3"}', values: "1x2 0x11 1x5" }
      - { series: 'ovn_ic_gateway_ping_state{gateway="g3", state="probing", instance="host-g3"}', values: "1x2 stale _x11 1x5" }
      - { series: 'ovn_ic_gateway_recorded{gateway="g3", instance="m1"}', values: "1x20" }
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g5", state="down"}', values: "0 0 1x18" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g5", state="dismissed", instance="m1"}', values: "1x20" }
      - { series: 'up{job="ovn-ic-gateway-ping", instance="host-g5"}', values: "1x5 0 1x13" }
      - { series: 'ovn_ic_gateway_ping_state{gateway="g5", state="probing", instance="host-g5"}', values: "1x5 stale 1x13" }
      - { series: 'ovn_ic_gateway_recorded{gateway="g5", instance="m1"}', values: "1x20" }
    promql_expr_test:
      # Each of the 60 evaluations has a result. The range avoids their times, because Prometheus 3 excludes its start.
      - expr: sum by (gateway) (count_over_time(instance:ovn_ic_watcher_down:group[10m] offset 5s))
        eval_time: 14m30s
        exp_samples: [{ labels: '{gateway="g3"}', value: 60 }]
      - expr: count_over_time(instance:ovn_ic_monitor_current:group[10m] offset 5s)
        eval_time: 14m30s
        exp_samples: [{ labels: '{instance="m1"}', value: 60 }]
      - expr: sum by (alertname, remote_gateway) (count_over_time(ALERTS{alertstate="firing", severity="critical"}[10m] offset 5s))
        eval_time: 14m30s
        exp_samples: [{ labels: '{alertname="OvnIcTunnelDown", remote_gateway="g3"}', value: 60 }]
      - { expr: *firing, eval_time: 17m, exp_samples: [] }
  - name: with scrapes a minute apart, a stale monitor pages and a dead one warns
    interval: 1m
    input_series:
      - *ping
      - { series: 'ovn_ic_analysis_timestamp_seconds{instance="m1"}', values: "1 61 121x8" }
      - { series: 'up{job="ovn-ic-monitor", instance="m2"}', values: "1 0x9" }
    promql_expr_test:
      - expr: *firing
        eval_time: 4m50s
        exp_samples:
          - { labels: '{alertname="OvnIcMonitorDown", severity="critical"}', value: 1 }
          - { labels: '{alertname="OvnIcMonitorImpaired", severity="warning", instance="m2"}', value: 1 }
  - name: the only watcher does not page before its first record is dismissed
    interval: 10s
    input_series:
      - *m1
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g2", state="down"}', values: "_x6 0 1x53" }
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g2", state="dismissed", instance="m1"}', values: "_x9 1x51" }
    promql_expr_test:
      - { expr: *any-tunnel-page, eval_time: 9m, exp_samples: [] }
  - name: a tunnel that was up pages without a delay if no record reaches a monitor
    interval: 10s
    input_series:
      - *m1
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g3", state="up"}', values: "1x5 0x54" }
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g3", state="down"}', values: "0x5 1x54" }
    promql_expr_test:
      - { expr: *tunnel-page, eval_time: 70s, exp_samples: *unrecorded }
  - name: a record that keeps showing a failed tunnel as up delays its alert by a minute
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_tunnel_recorded{gateway="g1", remote_gateway="g3", state="up", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_state{gateway="g1", remote_gateway="g3", state="down"}', values: "0 0 1x58" }
    promql_expr_test:
      - { expr: *tunnel-alerts, eval_time: 1m, exp_samples: [] }
      - { expr: *tunnel-alerts, eval_time: 2m, exp_samples: *unrecorded }
  - name: tunnels that drop large packets raise one warning for their gateway
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_tunnel_drops_large_packets{gateway="g1", remote_gateway="g2"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_drops_large_packets{gateway="g1", remote_gateway="g3"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_drops_large_packets{gateway="g2", remote_gateway="g3"}', values: "0x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="OvnIcTunnelDropsLargePackets", gateway="g1", severity="warning"}', value: 1 }
  - name: a failed controller raises one alert
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_component_state{az="az1", component="controller", state="not-working", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="zone", az="az1", code="IC0205", check="controller-not-responding", check_group="zones", state="failed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_transit_ports{az="az2", state="no-failover", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="zone", az="az1", code="IC0205", check="controller-not-responding", check_group="zones"}', value: 1 }
    alert_rule_test:
      - eval_time: 9m
        alertname: OvnIcFailed
        exp_alerts:
          - exp_labels: { severity: critical, kind: zone, az: az1, code: IC0205, check: controller-not-responding, check_group: zones }
            exp_annotations:
              summary: "zone az1 has failed: controller-not-responding"
              description: For help, run ovn-icctl doctor --explain IC0205
              help_url: src/analysis/doctor/checks/zones/controller-not-responding.md
              runbook_url: docs/runbook.md#ovnicfailed
  - name: each failed standby gateway warns, and a failed active gateway pages
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_fault{kind="zone", az="az1", code="IC0108", check="gateway-not-responding", check_group="gateways", finding="IC0108:az1/g1", state="degraded", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="zone", az="az1", code="IC0108", check="gateway-not-responding", check_group="gateways", finding="IC0108:az1/g2", state="degraded", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="zone", az="az1", code="IC0108", check="gateway-not-responding", check_group="gateways", finding="IC0108:az1/g3", state="failed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_transit_ports{az="az1", state="no-failover", instance="m1"}', values: "151x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="OvnIcDegraded", severity="warning", kind="zone", az="az1", code="IC0108", check="gateway-not-responding", check_group="gateways", finding="IC0108:az1/g1"}', value: 1 }
          - { labels: '{alertname="OvnIcDegraded", severity="warning", kind="zone", az="az1", code="IC0108", check="gateway-not-responding", check_group="gateways", finding="IC0108:az1/g2"}', value: 1 }
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="zone", az="az1", code="IC0108", check="gateway-not-responding", check_group="gateways", finding="IC0108:az1/g3"}', value: 1 }
          - { labels: '{alertname="OvnIcNoFailover", severity="warning", az="az1"}', value: 1 }
    alert_rule_test:
      - eval_time: 6m
        alertname: OvnIcNoFailover
        exp_alerts:
          - exp_labels: { severity: warning, az: az1 }
            exp_annotations:
              summary: "151 transit ports in zone az1 cannot fail over"
              runbook_url: docs/runbook.md#ovnicnofailover
  - name: an IC database without quorum raises one alert for all zones
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_database_state{database="OVN_IC_Southbound", state="not-working", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="ic", code="IC0903", check="server-without-quorum", check_group="servers", state="failed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="zone", az="az1", code="IC0205", check="controller-not-responding", check_group="zones", state="failed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="zone", az="az2", code="IC0205", check="controller-not-responding", check_group="zones", state="failed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_zone_state{az="az3", state="unknown", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="ic", code="IC0903", check="server-without-quorum", check_group="servers"}', value: 1 }
    alert_rule_test:
      - eval_time: 9m
        alertname: OvnIcFailed
        exp_alerts:
          - exp_labels: { severity: critical, kind: ic, code: IC0903, check: server-without-quorum, check_group: servers }
            exp_annotations:
              summary: "the IC databases have failed: server-without-quorum"
              description: For help, run ovn-icctl doctor --explain IC0903
              help_url: src/analysis/doctor/checks/servers/server-without-quorum.md
              runbook_url: docs/runbook.md#ovnicfailed
  - name: unreadable databases share one alert, and do not hide a fault in another zone
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_database_state{az="az1", database="OVN_Northbound", state="unknown", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_database_state{az="az2", database="OVN_Northbound", state="unknown", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="zone", az="az1", code="IC0205", check="controller-not-responding", check_group="zones", state="failed", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_fault{kind="zone", az="az3", code="IC0205", check="controller-not-responding", check_group="zones", state="failed", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 40s
        exp_samples:
          - { labels: '{alertname="OvnIcDatabaseUnreadable", severity="critical"}', value: 1 }
          - { labels: '{alertname="OvnIcFailed", severity="critical", kind="zone", az="az3", code="IC0205", check="controller-not-responding", check_group="zones"}', value: 1 }
    alert_rule_test:
      - eval_time: 40s
        alertname: OvnIcDatabaseUnreadable
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "2 databases are down or unreachable: broken paths cannot be detected"
              description: "OVN_Northbound of zone az1, OVN_Northbound of zone az2"
              runbook_url: docs/runbook.md#ovnicdatabaseunreadable
  - name: a database that another monitor can read pages only when that monitor is stale
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_database_state{az="az1", database="OVN_Northbound", state="unknown", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_database_state{az="az1", database="OVN_Northbound", state="unknown", instance="m2"}', values: "0x60" }
      - { series: 'ovn_ic_analysis_timestamp_seconds{instance="m2"}', values: "1+10x18 181x41" }
      - { series: 'up{job="ovn-ic-monitor", instance="m2"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="OvnIcMonitorImpaired", severity="warning", instance="m1"}', value: 1 }
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="OvnIcDatabaseUnreadable", severity="critical"}', value: 1 }
          - { labels: '{alertname="OvnIcMonitorImpaired", severity="warning", instance="m2"}', value: 1 }
    alert_rule_test:
      - eval_time: 3m
        alertname: OvnIcMonitorImpaired
        exp_alerts:
          - exp_labels: { severity: warning, instance: m1 }
            exp_annotations:
              summary: "the monitor on m1 is down, is overloaded or cannot read a database"
              runbook_url: docs/runbook.md#ovnicmonitorimpaired
  - name: a database that is slow at the monitor's start does not page, and a frozen one pages after the timeout
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_monitor_loading{instance="m1"}', values: "1x3 0x20" }
      - { series: 'ovn_ic_database_state{az="az1", database="OVN_Northbound", state="unknown", instance="m1"}', values: "1x5 0x18" }
      - { series: 'ovn_ic_database_state{az="az2", database="OVN_Northbound", state="unknown", instance="m1"}', values: "1x24" }
    promql_expr_test:
      - { expr: *firing, eval_time: 1m, exp_samples: [] }
      - { expr: *firing, eval_time: 70s, exp_samples: [{ labels: '{alertname="OvnIcDatabaseUnreadable", severity="critical"}', value: 1 }] }
  - name: missing jobs are reported
    interval: 10s
    input_series:
      - { series: 'up{job="other", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - { labels: '{alertname="OvnIcMonitorDown", severity="critical"}', value: 1 }
          - { labels: '{alertname="OvnIcTunnelsNotProbed", severity="warning"}', value: 1 }
    alert_rule_test:
      - eval_time: 1m
        alertname: OvnIcMonitorDown
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "no ovn-icctl monitor has current results: broken paths cannot be detected"
              runbook_url: docs/runbook.md#ovnicmonitordown
      - eval_time: 1m
        alertname: OvnIcTunnelsNotProbed
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "ovn-icctl gateway ping --watch is not probing on any gateway"
              runbook_url: docs/runbook.md#ovnictunnelsnotprobed
  - name: monitors that are down, stale or without a first analysis page
    interval: 10s
    input_series:
      - *ping
      - { series: 'ovn_ic_analysis_timestamp_seconds{instance="m1"}', values: "1+10x6 stale" }
      - { series: 'ovn_ic_analysis_timestamp_seconds{instance="m2"}', values: "1+10x6 61x53" }
      - { series: 'ovn_ic_analysis_timestamp_seconds{instance="m3"}', values: "0x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 3m30s
        exp_samples:
          - { labels: '{alertname="OvnIcMonitorDown", severity="critical"}', value: 1 }
  - name: a monitor that misses scrapes warns
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'up{job="ovn-ic-monitor", instance="m1"}', values: "0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1" }
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="OvnIcMonitorImpaired", severity="warning", instance="m1"}', value: 1 }
  - name: gateways that cannot probe warn
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'up{job="ovn-ic-gateway-ping", instance="g2"}', values: "0x60" }
      - { series: 'ovn_ic_gateway_ping_state{state="unknown", instance="g3"}', values: "1x60" }
      - { series: 'ovn_ic_tunnel_state{state="unknown", instance="g4"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - { labels: '{alertname="OvnIcTunnelsNotProbed", severity="warning", instance="g2"}', value: 1 }
          - { labels: '{alertname="OvnIcTunnelsNotProbed", severity="warning", instance="g3"}', value: 1 }
          - { labels: '{alertname="OvnIcTunnelsNotProbed", severity="warning", instance="g4"}', value: 1 }
  - name: an unknown zone warns
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_zone_state{az="az3", state="unknown", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="OvnIcZoneUnknown", severity="warning", az="az3"}', value: 1 }
    alert_rule_test:
      - eval_time: 6m
        alertname: OvnIcZoneUnknown
        exp_alerts:
          - exp_labels: { severity: warning, az: az3 }
            exp_annotations:
              summary: "zone az3 cannot be fully checked: run ovn-icctl status --zone az3"
              runbook_url: docs/runbook.md#ovniczoneunknown
