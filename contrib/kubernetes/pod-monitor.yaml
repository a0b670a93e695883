# Scrapes the controllers and the monitors. Requires the Prometheus Operator. Add the labels that the
# podMonitorSelector of your Prometheus resource matches.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: ovn-ic
  namespace: ovn-ic
spec:
  selector:
    matchExpressions:
      - { key: app, operator: In, values: [ovn-ic, ovn-ic-monitor] }
  # The rules in contrib/prometheus need the job names ovn-ic and ovn-ic-monitor, and the zone label.
  jobLabel: app
  podTargetLabels: [zone]
  podMetricsEndpoints:
    - { port: metrics, interval: 5s }
