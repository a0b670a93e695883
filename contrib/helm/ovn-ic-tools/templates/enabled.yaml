{{- /* Only a parent's condition reads `enabled`. Without a condition, Helm would install the disabled chart. */}}
{{- if and (hasKey .Values "enabled") (not .Values.enabled) }}
  {{- fail (printf "enabled is false, but has no effect: add \"condition: %s.enabled\" to the dependency in the parent chart" .Chart.Name) }}
{{- end }}
