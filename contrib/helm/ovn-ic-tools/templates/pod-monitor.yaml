{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "ovn-ic-tools.metadata" (dict "root" . "name" .Release.Name "labels" .Values.podMonitor.labels) | nindent 2 }}
spec:
  selector:
    matchExpressions:
      - { key: app, operator: In, values: [ovn-ic, ovn-ic-monitor] }
      - { key: app.kubernetes.io/instance, operator: In, values: [{{ quote .Release.Name }}] }
  # The alert rules need the job names ovn-ic and ovn-ic-monitor, and the zone label.
  jobLabel: app
  podTargetLabels: [zone]
  podMetricsEndpoints:
    - { port: metrics, interval: 5s }
{{- end }}
