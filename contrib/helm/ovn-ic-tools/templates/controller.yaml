{{- if .Values.controller.enabled }}
{{- $values := .Values.controller }}
{{- $zone := required "controller.zone is not set: set it to the zone's name in NB_Global, or set controller.enabled to false" $values.zone }}
{{- $nb := required "controller.nb is not set: set it to the remote of the zone's NB, such as ssl:HOST:PORT" $values.nb }}
{{- $sb := required "controller.sb is not set: set it to the remote of the zone's SB, such as ssl:HOST:PORT" $values.sb }}
{{- /* The controller does not read the config file. The file gives its TLS settings to the tools in the pod. */}}
{{- $config := toToml (dict "tls" .Values.tls) }}
{{- $name := include "ovn-ic-tools.fullname" . }}
{{- $component := dict "root" . "name" $name "app" "ovn-ic" "values" $values "config" $config "podLabels" (dict "zone" $zone) }}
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
      {{- include "ovn-ic-tools.podMetadata" $component | nindent 6 }}
    spec:
      {{- include "ovn-ic-tools.pod" $component | nindent 6 }}
        - name: run
          emptyDir: { medium: Memory }
      affinity:
        {{- include "ovn-ic-tools.affinity" $component | nindent 8 }}
      containers:
        - {{- include "ovn-ic-tools.container" $component | nindent 10 }}
            - { name: run, mountPath: /run/ovn }
          env:
            - {{ include "ovn-ic-tools.podIpVariable" . }}
            # Both the controller and the tools read these variables.
            - name: OVN_NB_DB
              value: {{ quote $nb }}
            - name: OVN_SB_DB
              value: {{ quote $sb }}
            - name: OVN_IC_NB_DB
              value: {{ include "ovn-ic-tools.icRemote" (dict "root" . "database" "nb") | quote }}
            - name: OVN_IC_SB_DB
              value: {{ include "ovn-ic-tools.icRemote" (dict "root" . "database" "sb") | quote }}
          args:
            {{- range $option, $value := .Values.tls }}
            {{- if kindIs "string" $value }}
            - {{ printf "--%s=%s" $option $value | quote }}
            {{- else if $value }}
            - --{{ $option }}
            {{- end }}
            {{- end }}
            - --log-format=json
            - {{ include "ovn-ic-tools.listenOption" $component | quote }}
            {{- range $values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          ports:
            - { name: metrics, containerPort: {{ $values.port }} }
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
