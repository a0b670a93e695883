{{- if .Values.prometheusRule.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "ovn-ic-tools.metadata" (dict "root" . "name" .Release.Name "labels" .Values.prometheusRule.labels) | nindent 2 }}
spec:
  {{- .Files.Get "files/ovn-ic.rules.yml" | replace ": docs/runbook.md" (printf ": %s" .Values.prometheusRule.runbookUrl) | nindent 2 }}
{{- end }}
