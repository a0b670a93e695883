{{- if .Values.podMonitor.enabled }}
{{- $name := include "ovn-ic-tools.fullname" . }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "ovn-ic-tools.metadata" (dict "root" . "name" $name "labels" .Values.podMonitor.labels) | nindent 2 }}
spec:
  selector:
    matchExpressions:
      - { key: app, operator: In, values: [ovn-ic, ovn-ic-monitor] }
      {{- range $key, $value := include "ovn-ic-tools.instanceLabels" . | fromYaml }}
      - { key: {{ $key }}, operator: In, values: [{{ quote $value }}] }
      {{- end }}
  # The alert rules need the job names ovn-ic and ovn-ic-monitor, and the zone label.
  jobLabel: app
  podTargetLabels: [zone]
  podMetricsEndpoints:
    - { port: metrics, interval: 5s }
{{- end }}
