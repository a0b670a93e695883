{{- if .Values.controller.enabled }}
{{- $values := .Values.controller }}
{{- $zone := required "controller.zone is not set: set it to the zone's name in NB_Global, or set controller.enabled to false" $values.zone }}
{{- $nb := required "controller.nb is not set: set it to the remote of the zone's NB, such as ssl:HOST:PORT" $values.nb }}
{{- $sb := required "controller.sb is not set: set it to the remote of the zone's SB, such as ssl:HOST:PORT" $values.sb }}
{{- /* The controller does not read the config file. The file gives its TLS settings to the tools in the pod. */}}
{{- $config := toToml (dict "tls" .Values.tls) }}
{{- $component := dict "root" . "name" .Release.Name "app" "ovn-ic" "values" $values "config" $config }}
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
        zone: {{ quote $zone }}
    spec:
      {{- include "ovn-ic-tools.pod" $component | nindent 6 }}
        - name: run
          emptyDir: { medium: Memory }
      affinity:
        {{- include "ovn-ic-tools.affinity" $component | nindent 8 }}
      containers:
        - {{- include "ovn-ic-tools.container" $component | nindent 10 }}
            - { name: run, mountPath: /run/ovn }
          # Both the controller and the tools read these variables.
          env:
            - name: OVN_NB_DB
              value: {{ quote $nb }}
            - name: OVN_SB_DB
              value: {{ quote $sb }}
            - name: OVN_IC_NB_DB
              value: {{ include "ovn-ic-tools.icRemote" (dict "root" . "database" "nb") | quote }}
            - name: OVN_IC_SB_DB
              value: {{ include "ovn-ic-tools.icRemote" (dict "root" . "database" "sb") | quote }}
          args:
            {{- range $name, $value := .Values.tls }}
            {{- if kindIs "string" $value }}
            - {{ printf "--%s=%s" $name $value | quote }}
            {{- else if $value }}
            - --{{ $name }}
            {{- end }}
            {{- end }}
            - --log-format=json
            - --metrics-listen=0.0.0.0:9476
            {{- range $values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          ports:
            - { name: metrics, containerPort: 9476 }
          # Fails while the instance cannot work. A standby that could take over is ready.
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 5
          # Does not depend on the databases, because a restart would not fix an outage.
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 3
---
{{ include "ovn-ic-tools.policies" $component }}
{{- end }}
