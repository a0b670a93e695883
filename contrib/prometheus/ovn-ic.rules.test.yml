# promtool test rules ovn-ic.rules.test.yml
rule_files: [ovn-ic.rules.yml]
evaluation_interval: 1m
tests:
  - name: one active, one standby, all is well
    interval: 1m
    input_series:
      - { series: 'ovn_ic_status{zone="az1", instance="a"}', values: "1x10" }
      - { series: 'ovn_ic_status{zone="az1", instance="b"}', values: "0x10" }
      - { series: 'ovn_ic_nb_connection_status{zone="az1", instance="a"}', values: "1x10" }
      - { series: 'ovn_ic_az_config_lag{az="az1", instance="a"}', values: "0 1 0 2 0x6" }
      - { series: 'up{job="ovn-ic", zone="az1", instance="a"}', values: "1x10" }
      - { series: 'up{job="ovn-ic", zone="az1", instance="b"}', values: "1x10" }
    alert_rule_test:
      - { eval_time: 9m, alertname: OvnIcDown, exp_alerts: [] }
      - { eval_time: 9m, alertname: OvnIcZoneDead, exp_alerts: [] }
      - { eval_time: 9m, alertname: OvnIcUnknown, exp_alerts: [] }
      - { eval_time: 9m, alertname: OvnIcNobodyActive, exp_alerts: [] }
      - { eval_time: 9m, alertname: OvnIcSeveralActive, exp_alerts: [] }
      - { eval_time: 9m, alertname: OvnIcDatabaseUnreachable, exp_alerts: [] }
      - { eval_time: 9m, alertname: OvnIcZoneLags, exp_alerts: [] }
  - name: everything is wrong
    interval: 1m
    input_series:
      - { series: 'up{job="ovn-ic", instance="c"}', values: "0x10" }
      - { series: 'ovn_ic_status{zone="az1", instance="a"}', values: "0x10" }
      - { series: 'ovn_ic_status{zone="az2", instance="b"}', values: "1x10" }
      - { series: 'ovn_ic_status{zone="az2", instance="c"}', values: "1x10" }
      - { series: 'ovn_ic_ic_sb_connection_status{instance="a"}', values: "0x10" }
      - { series: 'ovn_ic_problems{instance="a"}', values: "3x10" }
      - { series: 'ovn_ic_az_config_lag{az="az1", instance="b"}', values: "2x10" }
      - { series: 'ovn_ic_txn_error_total{instance="a"}', values: "0+60x20" }
    alert_rule_test:
      - eval_time: 9m
        alertname: OvnIcDown
        exp_alerts:
          - exp_labels: { severity: warning, job: ovn-ic, instance: c }
            exp_annotations: { summary: "ovn-ic on c does not answer" }
      - eval_time: 9m
        alertname: OvnIcNobodyActive
        exp_alerts:
          - exp_labels: { severity: critical, zone: az1 }
            exp_annotations: { summary: "no ovn-ic of zone az1 is active: nothing is advertised or learned" }
      - eval_time: 9m
        alertname: OvnIcSeveralActive
        exp_alerts:
          - exp_labels: { severity: critical, zone: az2 }
            exp_annotations:
              summary: "2 instances of zone az2 say that they are active: do they use the same southbound database?"
      - eval_time: 9m
        alertname: OvnIcDatabaseUnreachable
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "ovn-ic on a can't reach a database" }
      - eval_time: 9m
        alertname: OvnIcObjectsRefused
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "3 objects can't be brought in order by ovn-ic on a; its log names them" }
      - eval_time: 9m
        alertname: OvnIcZoneLags
        exp_alerts:
          - exp_labels: { severity: warning, az: az1 }
            exp_annotations:
              summary: "zone az1 has not followed the last 2 changes: ovn-ic-nbctl --wait=sb waits for it"
      - eval_time: 18m
        alertname: OvnIcTransactionsFail
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "servers refuse transactions of ovn-ic on a" }
  - name: all instances of a zone die, and one of another zone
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
          - exp_labels: { severity: critical, zone: az1 }
            exp_annotations:
              summary: "no ovn-ic of zone az1 answers: nothing is advertised or learned"
      - { eval_time: 12m, alertname: OvnIcNobodyActive, exp_alerts: [] }
      - { eval_time: 12m, alertname: OvnIcUnknown, exp_alerts: [] }
  - name: a zone's instances are gone, targets and all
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
          - exp_labels: { severity: critical, zone: az1 }
            exp_annotations:
              summary: "no ovn-ic of zone az1 answers: nothing is advertised or learned"
  - name: no instance is known at all
    interval: 1m
    input_series:
      - { series: 'up{job="something-else", instance="a"}', values: "1x10" }
    alert_rule_test:
      - eval_time: 9m
        alertname: OvnIcUnknown
        exp_alerts:
          - exp_labels: { severity: critical, job: ovn-ic }
            exp_annotations:
              summary: "Prometheus knows of no ovn-ic: nobody would tell if all of them were dead"
  - name: an interconnection database was made anew
    interval: 1m
    input_series:
      - { series: 'ovn_ic_findings{zone="az1", instance="a", reason="ic-nb-recreated"}', values: "1x20" }
    alert_rule_test:
      - eval_time: 2m
        alertname: OvnIcInterconnectionLost
        exp_alerts:
          - exp_labels: { severity: critical, zone: az1 }
            exp_annotations:
              summary: "the northbound interconnection database lacks what zone az1 has from it, so that nothing is written: ovn-ic doctor"
      - { eval_time: 18m, alertname: OvnIcMistakes, exp_alerts: [] }
  - name: likely mistakes in a zone
    interval: 1m
    input_series:
      - { series: 'ovn_ic_findings{zone="az1", instance="a", reason="no-gateway-chassis"}', values: "2x20" }
      - { series: 'ovn_ic_findings{zone="az2", instance="b", reason="gateway-not-bound"}', values: "1x5 0x15" }
    alert_rule_test:
      - eval_time: 18m
        alertname: OvnIcMistakes
        exp_alerts:
          - exp_labels: { severity: info, zone: az1, reason: no-gateway-chassis }
            exp_annotations:
              summary: "2 likely mistakes in the configuration of zone az1 (no-gateway-chassis): ovn-ic sync --dry-run says which"
