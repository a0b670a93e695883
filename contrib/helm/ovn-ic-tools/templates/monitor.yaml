{{- if .Values.monitor.enabled }}
{{- $config := include "ovn-ic-tools.deploymentConfig" . }}
{{- $name := printf "%s-monitor" .Release.Name }}
{{- $component := dict "root" . "name" $name "app" "ovn-ic-monitor" "values" .Values.monitor "config" $config }}
{{- include "ovn-ic-tools.configMap" $component }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "ovn-ic-tools.metadata" $component | nindent 2 }}
spec:
  {{- include "ovn-ic-tools.rollout" $component | nindent 2 }}
  template:
    metadata:
      labels:
        {{- include "ovn-ic-tools.selectorLabels" $component | nindent 8 }}
      annotations:
        # The monitor reads its config file only at startup, so a change must replace the pods.
        checksum/config: {{ sha256sum $config | quote }}
    spec:
      {{- include "ovn-ic-tools.pod" $component | nindent 6 }}
      affinity:
        {{- include "ovn-ic-tools.affinity" $component | nindent 8 }}
      containers:
        - {{- include "ovn-ic-tools.container" $component | nindent 10 }}
          command: [tini, --, ovn-icctl, monitor]
          args:
            - --metrics-listen=0.0.0.0:9477
            {{- range .Values.monitor.extraArgs }}
            - {{ quote . }}
            {{- end }}
          ports:
            - { name: metrics, containerPort: 9477 }
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 5
          # Does not depend on the databases, because a restart would not fix an outage.
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 3
            # The first analysis of a large deployment delays the responses.
            failureThreshold: 12
---
{{ include "ovn-ic-tools.policies" $component }}
{{- end }}
