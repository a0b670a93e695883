# promtool test rules ovn-ic.rules.test.yml
rule_files: [ovn-ic.rules.yml]
evaluation_interval: 1m
tests:
  - name: no alerts fire for a healthy active and standby pair
    interval: 1m
    input_series:
      - { series: 'ovn_ic_status{zone="az1", instance="a"}', values: "1x10" }
      - { series: 'ovn_ic_status{zone="az1", instance="b"}', values: "0x10" }
      - { series: 'ovn_ic_nb_connection_status{zone="az1", instance="a"}', values: "1x10" }
      - { series: 'up{job="ovn-ic", zone="az1", instance="a"}', values: "1x10" }
      - { series: 'up{job="ovn-ic", zone="az1", instance="b"}', values: "1x10" }
    alert_rule_test:
      - { eval_time: 9m, alertname: OvnIcDown, exp_alerts: [] }
      - { eval_time: 9m, alertname: OvnIcZoneDead, exp_alerts: [] }
      - { eval_time: 9m, alertname: OvnIcNoActiveInstance, exp_alerts: [] }
      - { eval_time: 9m, alertname: OvnIcSeveralActive, exp_alerts: [] }
      - { eval_time: 9m, alertname: OvnIcDatabaseUnreachable, exp_alerts: [] }
  - name: each failure fires its alert
    interval: 1m
    input_series:
      - { series: 'up{job="ovn-ic", instance="c"}', values: "0x10" }
      - { series: 'ovn_ic_status{zone="az1", instance="a"}', values: "0x10" }
      - { series: 'ovn_ic_status{zone="az2", instance="b"}', values: "1x10" }
      - { series: 'ovn_ic_status{zone="az2", instance="c"}', values: "1x10" }
      - { series: 'ovn_ic_ic_sb_connection_status{instance="a"}', values: "0x10" }
      - { series: 'ovn_ic_problems{instance="a"}', values: "3x10" }
      - { series: 'ovn_ic_txn_error_total{instance="a"}', values: "0+60x20" }
    alert_rule_test:
      - eval_time: 9m
        alertname: OvnIcDown
        exp_alerts:
          - exp_labels: { severity: warning, job: ovn-ic, instance: c }
            exp_annotations:
              summary: "ovn-ic on c is down"
              runbook_url: docs/runbook.md#ovnicdown
      - eval_time: 9m
        alertname: OvnIcNoActiveInstance
        exp_alerts:
          - exp_labels: { severity: warning, zone: az1 }
            exp_annotations:
              summary: "zone az1 has no active ovn-ic instance: routes are not being advertised or learned"
              runbook_url: docs/runbook.md#ovnicnoactiveinstance
      - eval_time: 9m
        alertname: OvnIcSeveralActive
        exp_alerts:
          - exp_labels: { severity: critical, zone: az2 }
            exp_annotations:
              summary: "2 ovn-ic instances are active in zone az2: check that they use the same SB database"
              runbook_url: docs/runbook.md#ovnicseveralactive
      - eval_time: 9m
        alertname: OvnIcDatabaseUnreachable
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: "ovn-ic on a cannot connect to a database"
              runbook_url: docs/runbook.md#ovnicdatabaseunreachable
      - eval_time: 9m
        alertname: OvnIcObjectsRefused
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: "3 objects fail to reconcile on a: see the ovn-ic log"
              runbook_url: docs/runbook.md#ovnicobjectsrefused
      - eval_time: 18m
        alertname: OvnIcTransactionsFail
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: "database servers are rejecting transactions from ovn-ic on a"
              runbook_url: docs/runbook.md#ovnictransactionsfail
  - name: OvnIcZoneDead fires only for the zone with all instances down
    interval: 1m
    input_series:
      - { series: 'up{job="ovn-ic", zone="az1", instance="a"}', values: "1x4 0x10" }
      - { series: 'up{job="ovn-ic", zone="az1", instance="b"}', values: "1x4 0x10" }
      - { series: 'up{job="ovn-ic", zone="az2", instance="c"}', values: "1x4 0x10" }
      - { series: 'up{job="ovn-ic", zone="az2", instance="d"}', values: "1x15" }
      - { series: 'ovn_ic_status{job="ovn-ic", zone="az1", instance="a"}', values: "1x4 stale" }
      - { series: 'ovn_ic_status{job="ovn-ic", zone="az1", instance="b"}', values: "0x4 stale" }
      - { series: 'ovn_ic_status{job="ovn-ic", zone="az2", instance="c"}', values: "1x4 stale" }
      - { series: 'ovn_ic_status{job="ovn-ic", zone="az2", instance="d"}', values: "0x4 1x10" }
    alert_rule_test:
      - { eval_time: 4m, alertname: OvnIcZoneDead, exp_alerts: [] }
      - eval_time: 12m
        alertname: OvnIcZoneDead
        exp_alerts:
          - exp_labels: { severity: warning, zone: az1 }
            exp_annotations:
              summary: "all ovn-ic instances in zone az1 are down: routes are not being advertised or learned"
              runbook_url: docs/runbook.md#ovniczonedead
      - { eval_time: 12m, alertname: OvnIcNoActiveInstance, exp_alerts: [] }
  - name: OvnIcZoneDead fires when a zone's targets disappear
    interval: 1m
    input_series:
      - { series: 'up{job="ovn-ic", zone="az1", instance="a"}', values: "1x4 stale" }
      - { series: 'ovn_ic_status{job="ovn-ic", zone="az1", instance="a"}', values: "1x4 stale" }
      - { series: 'up{job="ovn-ic", zone="az2", instance="b"}', values: "1x15" }
      - { series: 'ovn_ic_status{job="ovn-ic", zone="az2", instance="b"}', values: "1x15" }
    alert_rule_test:
      - eval_time: 12m
        alertname: OvnIcZoneDead
        exp_alerts:
          - exp_labels: { severity: warning, zone: az1 }
            exp_annotations:
              summary: "all ovn-ic instances in zone az1 are down: routes are not being advertised or learned"
              runbook_url: docs/runbook.md#ovniczonedead
  - name: OvnIcInterconnectionLost fires after an IC-NB reset
    interval: 1m
    input_series:
      - { series: 'ovn_ic_findings{zone="az1", instance="a", reason="ic-nb-recreated"}', values: "1x20" }
    alert_rule_test:
      - eval_time: 2m
        alertname: OvnIcInterconnectionLost
        exp_alerts:
          - exp_labels: { severity: critical, zone: az1 }
            exp_annotations:
              summary: "IC-NB appears to have been reset, so zone az1 has suspended writes: run ovn-icctl doctor"
              runbook_url: docs/runbook.md#ovnicinterconnectionlost
      - { eval_time: 18m, alertname: OvnIcConfigErrors, exp_alerts: [] }
  - name: lost RBAC tables and a wrong certificate name fire alerts
    interval: 1m
    input_series:
      - { series: 'ovn_ic_rbac_lost{zone="az1", instance="a"}', values: "0x4 1x15" }
      - { series: 'ovn_ic_findings{zone="az2", instance="b", reason="rbac-name-mismatch"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 3m, alertname: OvnIcRbacLost, exp_alerts: [] }
      - eval_time: 7m
        alertname: OvnIcRbacLost
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "an IC database no longer enforces RBAC, so zones are not isolated: run ovn-icctl rbac status"
              runbook_url: docs/runbook.md#ovnicrbaclost
      - eval_time: 2m
        alertname: OvnIcRbacNameMismatch
        exp_alerts:
          - exp_labels: { severity: warning, zone: az2 }
            exp_annotations:
              summary: "zone az2 has suspended writes because its name differs from its certificate or IC-SB row: see the ovn-ic log"
              runbook_url: docs/runbook.md#ovnicrbacnamemismatch
      - { eval_time: 18m, alertname: OvnIcConfigErrors, exp_alerts: [] }
  - name: only persistent configuration errors fire an alert
    interval: 1m
    input_series:
      - { series: 'ovn_ic_findings{zone="az1", instance="a", reason="no-gateway-chassis"}', values: "2x20" }
      - { series: 'ovn_ic_findings{zone="az2", instance="b", reason="gateway-not-bound"}', values: "1x5 0x15" }
    alert_rule_test:
      - eval_time: 18m
        alertname: OvnIcConfigErrors
        exp_alerts:
          - exp_labels: { severity: info, zone: az1, reason: no-gateway-chassis }
            exp_annotations:
              summary: "2 likely configuration errors in zone az1 (no-gateway-chassis): run ovn-icctl sync --dry-run for details"
              runbook_url: docs/runbook.md#ovnicconfigerrors
