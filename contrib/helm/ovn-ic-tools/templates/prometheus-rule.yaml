{{- if .Values.prometheusRule.enabled }}
{{- $name := include "ovn-ic-tools.fullname" . }}
{{- $rules := .Files.Get "files/ovn-ic.rules.yml" }}
{{- /* A job that is neither deployed nor declared raises alerts only if Prometheus has a target for it. */}}
{{- $externalJobs := .Values.prometheusRule.externalJobs }}
{{- if not (has "ovn-ic-gateway-ping" $externalJobs) }}
  {{- $rules = replace ` or absent(up{job="ovn-ic-gateway-ping"})` "" $rules }}
{{- end }}
{{- if not (or .Values.monitor.enabled (has "ovn-ic-monitor" $externalJobs)) }}
  {{- $noResults := "absent(instance:ovn_ic_monitor_current:group)" }}
  {{- $rules = replace $noResults (print $noResults ` and on () up{job="ovn-ic-monitor"}`) $rules }}
{{- end }}
{{- $rules = replace ": src/analysis/doctor/checks" (printf ": %s" .Values.prometheusRule.checksUrl) $rules }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "ovn-ic-tools.metadata" (dict "root" . "name" $name "labels" .Values.prometheusRule.labels) | nindent 2 }}
spec:
  {{- $rules | replace ": docs/runbook.md" (printf ": %s" .Values.prometheusRule.runbookUrl) | nindent 2 }}
{{- end }}
