{{- if .Values.dashboard.enabled }}
{{- $name := printf "%s-dashboard" (include "ovn-ic-tools.fullname" .) }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "ovn-ic-tools.metadata" (dict "root" . "name" $name "labels" .Values.dashboard.labels) | nindent 2 }}
data:
  ovn-ic.json: |
    {{- .Files.Get "files/ovn-ic.json" | trim | nindent 4 }}
{{- end }}
