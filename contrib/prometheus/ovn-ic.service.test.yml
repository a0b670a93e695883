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
      - { series: 'ovn_ic_broken_paths{severity="error", instance="m1"}', values: "0 4 0x58" }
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
  - name: two monitors report a broken tenant once, and a failed scrape does not resolve the alert
    interval: 10s
    input_series:
      - *m1
      - &m2 { series: 'ovn_ic_analysis_timestamp_seconds{instance="m2"}', values: "1+10x60" }
      - *ping
      - { series: 'ovn_ic_broken_paths{severity="error", instance="m1"}', values: "2 2 stale 2 stale" }
      - { series: 'ovn_ic_transit_broken_paths{transit_switch="ts1", severity="error", instance="m1"}', values: "2 2 stale 2 stale" }
      - { series: 'ovn_ic_broken_paths{severity="error", instance="m2"}', values: "2 2 stale 2 stale" }
      - { series: 'ovn_ic_transit_broken_paths{transit_switch="ts1", severity="error", instance="m2"}', values: "2 2 stale 2 stale" }
    promql_expr_test:
      - expr: *firing
        eval_time: 10s
        exp_samples:
          - { labels: '{alertname="OvnIcPathsBroken", severity="critical", transit_switch="ts1"}', value: 1 }
      - expr: *firing
        eval_time: 20s
        exp_samples:
          - { labels: '{alertname="OvnIcPathsBroken", severity="critical", transit_switch="ts1"}', value: 1 }
      - expr: *firing
        eval_time: 2m
        exp_samples: []
    alert_rule_test:
      - eval_time: 10s
        alertname: OvnIcPathsBroken
        exp_alerts:
          - exp_labels: { severity: critical, transit_switch: ts1 }
            exp_annotations:
              summary: "2 paths between zones are broken on ts1"
              runbook_url: docs/runbook.md#ovnicpathsbroken
  - name: paths that a warning breaks raise a warning, and do not page
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_broken_paths{severity="error", instance="m1"}', values: "0x60" }
      - { series: 'ovn_ic_broken_paths{severity="warning", instance="m1"}', values: "2x60" }
      - { series: 'ovn_ic_transit_broken_paths{transit_switch="ts1", severity="warning", instance="m1"}', values: "2x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="OvnIcPathsDegraded", severity="warning", transit_switch="ts1"}', value: 1 }
    alert_rule_test:
      - eval_time: 2m
        alertname: OvnIcPathsDegraded
        exp_alerts:
          - exp_labels: { severity: warning, transit_switch: ts1 }
            exp_annotations:
              summary: "a tenant's configuration breaks 2 paths between zones on ts1"
              runbook_url: docs/runbook.md#ovnicpathsdegraded
  - name: lost paths raise a warning, and two zones that lose all paths page once
    interval: 10s
    input_series:
      - *m1
      - *m2
      - *ping
      - { series: 'ovn_ic_transit_lost_paths{transit_switch="ts1", instance="m1"}', values: "2x60" }
      - { series: 'ovn_ic_zone_cut_off{az="az1", instance="m1"}', values: "_x18 1x42" }
      - { series: 'ovn_ic_zone_cut_off{az="az2", instance="m1"}', values: "_x18 1x42" }
      - { series: 'ovn_ic_zone_cut_off{az="az2", instance="m2"}', values: "_x18 1x42" }
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="OvnIcPathsLost", severity="warning", transit_switch="ts1"}', value: 1 }
    alert_rule_test:
      - eval_time: 4m
        alertname: OvnIcZoneCutOff
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "2 zones have lost all paths to other zones"
              description: az1, az2
              runbook_url: docs/runbook.md#ovniczonecutoff
  - name: removed paths of two tenants raise one alert of severity info
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_transit_removed_paths{transit_switch="ts1", instance="m1"}', values: "2x60" }
      - { series: 'ovn_ic_transit_removed_paths{transit_switch="ts2", instance="m1"}', values: "1x60" }
    alert_rule_test:
      - eval_time: 2m
        alertname: OvnIcPathsRemoved
        exp_alerts:
          - exp_labels: { severity: info }
            exp_annotations:
              summary: "3 paths between zones were removed"
              runbook_url: docs/runbook.md#ovnicpathsremoved
  - name: a deleted port that cuts off two zones pages only as a disconnected tenant
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_zone_cut_off{az="az1", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_zone_cut_off{az="az2", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_doctor_findings{az="az2", check="port-without-router", severity="error", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="OvnIcTenantDisconnected", severity="critical"}', value: 1 }
  - name: six blocked tenants share one alert, and a leak beside them has its own
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_violated_assertions{transit_switch="ts1", expect="reachable", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_violated_assertions{transit_switch="ts2", expect="reachable", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_violated_assertions{transit_switch="ts3", expect="reachable", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_violated_assertions{transit_switch="ts4", expect="reachable", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_violated_assertions{transit_switch="ts5", expect="reachable", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_violated_assertions{transit_switch="ts6", expect="reachable", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_violated_assertions{transit_switch="ts7", expect="unreachable", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_violated_assertions{transit_switch="ts7", expect="unreachable", instance="m2"}', values: "1x60" }
    alert_rule_test:
      - eval_time: 10s
        alertname: OvnIcAssertionViolated
        exp_alerts:
          - exp_labels: { severity: critical, expect: reachable }
            exp_annotations:
              summary: "required traffic is stopped on more than five transit switches"
              runbook_url: docs/runbook.md#ovnicassertionviolated
          - exp_labels: { severity: critical, expect: unreachable, transit_switch: ts7 }
            exp_annotations:
              summary: "forbidden traffic is delivered on ts7"
              runbook_url: docs/runbook.md#ovnicassertionviolated
  - name: five broken tenants have an alert each, and six share one
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_broken_paths{severity="error", instance="m1"}', values: "5x5 6x54" }
      - { series: 'ovn_ic_transit_broken_paths{transit_switch="ts1", severity="error", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_transit_broken_paths{transit_switch="ts2", severity="error", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_transit_broken_paths{transit_switch="ts3", severity="error", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_transit_broken_paths{transit_switch="ts4", severity="error", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_transit_broken_paths{transit_switch="ts5", severity="error", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_transit_broken_paths{transit_switch="ts6", severity="error", instance="m1"}', values: "_x6 1x54" }
    promql_expr_test:
      - expr: *firing
        eval_time: 10s
        exp_samples:
          - { labels: '{alertname="OvnIcPathsBroken", severity="critical", transit_switch="ts1"}', value: 1 }
          - { labels: '{alertname="OvnIcPathsBroken", severity="critical", transit_switch="ts2"}', value: 1 }
          - { labels: '{alertname="OvnIcPathsBroken", severity="critical", transit_switch="ts3"}', value: 1 }
          - { labels: '{alertname="OvnIcPathsBroken", severity="critical", transit_switch="ts4"}', value: 1 }
          - { labels: '{alertname="OvnIcPathsBroken", severity="critical", transit_switch="ts5"}', value: 1 }
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="OvnIcPathsBroken", severity="critical"}', value: 1 }
    alert_rule_test:
      - eval_time: 3m
        alertname: OvnIcPathsBroken
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "6 paths between zones are broken"
              runbook_url: docs/runbook.md#ovnicpathsbroken
  - name: one disconnected tenant is named, and six share one alert
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_doctor_findings{az="az1", code="IC0414", check="zone-without-port", severity="error", instance="m1"}', values: "1x5 6x54" }
      - { series: 'ovn_ic_tenant_fault{name="az1/lr1", state="failed", check="zone-without-port", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_tenant_fault{name="az1/lr2", state="failed", check="zone-without-port", instance="m1"}', values: "_x6 1x54" }
      - { series: 'ovn_ic_tenant_fault{name="az1/lr3", state="failed", check="zone-without-port", instance="m1"}', values: "_x6 1x54" }
      - { series: 'ovn_ic_tenant_fault{name="az1/lr4", state="failed", check="zone-without-port", instance="m1"}', values: "_x6 1x54" }
      - { series: 'ovn_ic_tenant_fault{name="az1/lr5", state="failed", check="zone-without-port", instance="m1"}', values: "_x6 1x54" }
      - { series: 'ovn_ic_tenant_fault{name="az1/lr6", state="failed", check="zone-without-port", instance="m1"}', values: "_x6 1x54" }
    promql_expr_test:
      - expr: *firing
        eval_time: 10s
        exp_samples:
          - { labels: '{alertname="OvnIcTenantDisconnected", severity="critical", name="az1/lr1"}', value: 1 }
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="OvnIcTenantDisconnected", severity="critical"}', value: 1 }
          - { labels: '{alertname="OvnIcDoctorErrors", severity="warning", code="IC0414", check="zone-without-port"}', value: 1 }
    alert_rule_test:
      - eval_time: 10s
        alertname: OvnIcTenantDisconnected
        exp_alerts:
          - exp_labels: { severity: critical, name: az1/lr1 }
            exp_annotations:
              summary: "a transit port of az1/lr1 is disconnected"
              runbook_url: docs/runbook.md#ovnictenantdisconnected
      - eval_time: 6m
        alertname: OvnIcTenantDisconnected
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "6 transit ports are disconnected"
              runbook_url: docs/runbook.md#ovnictenantdisconnected
      - eval_time: 6m
        alertname: OvnIcDoctorErrors
        exp_alerts:
          - exp_labels: { severity: warning, code: IC0414, check: zone-without-port }
            exp_annotations:
              summary: "6 errors (zone-without-port): run ovn-icctl doctor --check IC0414"
              runbook_url: docs/runbook.md#ovnicdoctorerrors
  - name: a summary uses the singular for one error
    interval: 10s
    input_series:
      - { series: 'ovn_ic_doctor_findings{code="IC0412", check="port-disabled", severity="error", instance="m1"}', values: "1x60" }
    alert_rule_test:
      - eval_time: 6m
        alertname: OvnIcDoctorErrors
        exp_alerts:
          - exp_labels: { severity: warning, code: IC0412, check: port-disabled }
            exp_annotations:
              summary: "1 error (port-disabled): run ovn-icctl doctor --check IC0412"
              runbook_url: docs/runbook.md#ovnicdoctorerrors
  - name: faults that belong to no tenant page too
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_doctor_findings{az="az1", code="IC0414", check="zone-without-port", severity="error", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_broken_paths{severity="error", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 10s
        exp_samples:
          - { labels: '{alertname="OvnIcPathsBroken", severity="critical"}', value: 1 }
          - { labels: '{alertname="OvnIcTenantDisconnected", severity="critical"}', value: 1 }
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
      - eval_time: 10s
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
      - { series: 'ovn_ic_overdue_changes{az="az1", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_transit_ports{az="az2", state="no-failover", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="OvnIcChangesNotPropagating", severity="critical", az="az1", component="controller"}', value: 1 }
    alert_rule_test:
      - eval_time: 9m
        alertname: OvnIcChangesNotPropagating
        exp_alerts:
          - exp_labels: { severity: critical, az: az1, component: controller }
            exp_annotations:
              summary: "zone az1 does not apply changes: its controller is not working"
              runbook_url: docs/runbook.md#ovnicchangesnotpropagating
  - name: overdue changes page although all components seem to work
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_overdue_changes{az="az1", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 20s
        exp_samples:
          - { labels: '{alertname="OvnIcChangesNotPropagating", severity="critical", az="az1"}', value: 1 }
    alert_rule_test:
      - eval_time: 20s
        alertname: OvnIcChangesNotPropagating
        exp_alerts:
          - exp_labels: { severity: critical, az: az1 }
            exp_annotations:
              summary: "zone az1 does not apply changes"
              runbook_url: docs/runbook.md#ovnicchangesnotpropagating
  - name: unbound ports page only as broken paths, and do not hide another overdue change
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_broken_paths{severity="error", instance="m1"}', values: "302x60" }
      - { series: 'ovn_ic_doctor_findings{az="az1", check="port-not-bound", severity="error", instance="m1"}', values: "151x60" }
      - { series: 'ovn_ic_overdue_changes{az="az1", instance="m1"}', values: "151x60" }
      - { series: 'ovn_ic_doctor_findings{az="az2", check="port-not-bound", severity="error", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_overdue_changes{az="az2", instance="m1"}', values: "2x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 20s
        exp_samples:
          - { labels: '{alertname="OvnIcPathsBroken", severity="critical"}', value: 1 }
          - { labels: '{alertname="OvnIcChangesNotPropagating", severity="critical", az="az2"}', value: 1 }
  - name: a failed standby gateway only warns
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_component_state{az="az1", component="gateway", chassis="g1", state="not-working", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_transit_ports{az="az1", state="no-failover", instance="m1"}', values: "151x60" }
      - { series: 'ovn_ic_transit_ports{az="az1", state="down", instance="m1"}', values: "0x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="OvnIcGatewayNotResponding", severity="warning", az="az1", chassis="g1"}', value: 1 }
          - { labels: '{alertname="OvnIcNoFailover", severity="warning", az="az1"}', value: 1 }
    alert_rule_test:
      - eval_time: 6m
        alertname: OvnIcGatewayNotResponding
        exp_alerts:
          - exp_labels: { severity: warning, az: az1, chassis: g1 }
            exp_annotations:
              summary: "ovn-controller on gateway g1 in zone az1 is not responding"
              runbook_url: docs/runbook.md#ovnicgatewaynotresponding
      - eval_time: 6m
        alertname: OvnIcNoFailover
        exp_alerts:
          - exp_labels: { severity: warning, az: az1 }
            exp_annotations:
              summary: "151 transit ports in zone az1 cannot fail over"
              runbook_url: docs/runbook.md#ovnicnofailover
  - name: a failed active gateway pages
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_component_state{az="az1", component="gateway", chassis="g1", state="not-working", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_transit_ports{az="az1", state="down", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 20s
        exp_samples:
          - { labels: '{alertname="OvnIcChangesNotPropagating", severity="critical", az="az1", component="gateway"}', value: 1 }
  - name: an IC database without quorum raises one alert for all zones
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_database_state{database="OVN_IC_Southbound", state="not-working", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_database_members{database="OVN_IC_Southbound", state="unreachable", instance="m1"}', values: "2x60" }
      - { series: 'ovn_ic_component_state{az="az1", component="controller", state="not-working", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_component_state{az="az2", component="controller", state="not-working", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_zone_state{az="az3", state="unknown", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="OvnIcDatabaseDown", severity="critical", database="OVN_IC_Southbound"}', value: 1 }
    alert_rule_test:
      - eval_time: 9m
        alertname: OvnIcDatabaseDown
        exp_alerts:
          - exp_labels: { severity: critical, database: OVN_IC_Southbound }
            exp_annotations:
              summary: "OVN_IC_Southbound has no quorum or is split"
              runbook_url: docs/runbook.md#ovnicdatabasedown
  - name: unreadable databases share one alert, and do not hide a fault in another zone
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_database_state{az="az1", database="OVN_Northbound", state="unknown", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_database_state{az="az2", database="OVN_Northbound", state="unknown", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_component_state{az="az1", component="controller", state="not-working", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_component_state{az="az3", component="controller", state="not-working", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 40s
        exp_samples:
          - { labels: '{alertname="OvnIcDatabaseUnreadable", severity="critical"}', value: 1 }
          - { labels: '{alertname="OvnIcChangesNotPropagating", severity="critical", az="az3", component="controller"}', value: 1 }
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
  - name: an overdue cron job warns although no change is pending
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_doctor_findings{az="az1", code="IC0221", check="cron-job-overdue", severity="warning", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="OvnIcCronJobOverdue", severity="warning", az="az1"}', value: 1 }
    alert_rule_test:
      - eval_time: 2m
        alertname: OvnIcCronJobOverdue
        exp_alerts:
          - exp_labels: { severity: warning, az: az1 }
            exp_annotations:
              summary: "the sync from cron in zone az1 is overdue"
              runbook_url: docs/runbook.md#ovniccronjoboverdue
  - name: a lost member, an expiring certificate and an unknown zone warn
    interval: 10s
    input_series:
      - *m1
      - *ping
      - { series: 'ovn_ic_database_state{database="OVN_IC_Southbound", state="working", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_database_members{database="OVN_IC_Southbound", state="unreachable", instance="m1"}', values: "1x60" }
      - { series: 'ovn_ic_certificate_expiry_timestamp_seconds{az="az1", role="CA", subject="ca", instance="m1"}', values: "1123200x60" }
      - { series: 'ovn_ic_certificate_expiry_timestamp_seconds{az="az2", role="CA", subject="ca", instance="m1"}', values: "1123200x60" }
      - { series: 'ovn_ic_certificate_expiry_timestamp_seconds{role="server", subject="db", instance="m1"}', values: "1296000x60" }
      - { series: 'ovn_ic_zone_state{az="az3", state="unknown", instance="m1"}', values: "1x60" }
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="OvnIcDatabaseMemberLost", severity="warning", database="OVN_IC_Southbound"}', value: 1 }
          - { labels: '{alertname="OvnIcCertificateExpiring", severity="warning", role="CA", subject="ca"}', value: 1 }
          - { labels: '{alertname="OvnIcZoneUnknown", severity="warning", az="az3"}', value: 1 }
    alert_rule_test:
      - eval_time: 6m
        alertname: OvnIcDatabaseMemberLost
        exp_alerts:
          - exp_labels: { severity: warning, database: OVN_IC_Southbound }
            exp_annotations:
              summary: "OVN_IC_Southbound has lost 1 of its servers"
              runbook_url: docs/runbook.md#ovnicdatabasememberlost
      - eval_time: 6m
        alertname: OvnIcCertificateExpiring
        exp_alerts:
          - exp_labels: { severity: warning, role: CA, subject: ca }
            exp_annotations:
              summary: "CA certificate of ca is valid only until 1970-01-14 00:00:00 +0000 UTC"
              runbook_url: docs/runbook.md#ovniccertificateexpiring
      - eval_time: 6m
        alertname: OvnIcZoneUnknown
        exp_alerts:
          - exp_labels: { severity: warning, az: az3 }
            exp_annotations:
              summary: "zone az3 cannot be fully checked: run ovn-icctl status --zone az3"
              runbook_url: docs/runbook.md#ovniczoneunknown
