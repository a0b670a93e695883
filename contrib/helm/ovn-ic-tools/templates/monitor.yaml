{{- if .Values.monitor.enabled }}
{{- $webUi := .Values.monitor.webUi }}
{{- $service := .Values.monitor.service }}
{{- $config := include "ovn-ic-tools.deploymentConfig" . }}
{{- $name := printf "%s-monitor" (include "ovn-ic-tools.fullname" .) }}
{{- $component := dict "root" . "name" $name "app" "ovn-ic-monitor" "values" .Values.monitor "config" $config "peers" .Values.networkPolicy.webUiPeers }}
{{- /* The monitor reads its config file only at startup, so a change must replace the pods. */}}
{{- $_ := set $component "podAnnotations" (dict "checksum/config" (sha256sum $config)) }}
{{- include "ovn-ic-tools.configMap" $component }}
{{- /* The format of `doctor mute`, which cannot write to a ConfigMap. A running monitor rereads this file. */}}
{{- $mutes := list }}
{{- range .Values.monitor.mutes }}
  {{- $mutes = append $mutes (dict "code" (first (splitList ":" .)) "row" . "until" nil "ids" (list .)) }}
{{- end }}
{{- with $mutes }}
  mutes.json: {{ toJson . | quote }}
{{- end }}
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
        - name: monitor-state
          {{- with .Values.monitor.stateClaimName }}
          persistentVolumeClaim: { claimName: {{ quote . }} }
          {{- else }}
          emptyDir: {}
          {{- end }}
        {{- with $webUi.tokenSecretName }}
        - name: web-ui
          secret: { secretName: {{ quote . }}, defaultMode: 0440, items: [{ key: token, path: token }] }
        {{- end }}
      affinity:
        {{- include "ovn-ic-tools.affinity" $component | nindent 8 }}
      containers:
        - {{- include "ovn-ic-tools.container" $component | nindent 10 }}
            - { name: monitor-state, mountPath: /monitor-state }
            {{- if $webUi.tokenSecretName }}
            - { name: web-ui, mountPath: /web-ui, readOnly: true }
            {{- end }}
          env:
            - {{ include "ovn-ic-tools.podIpVariable" . }}
            - { name: XDG_STATE_HOME, value: /monitor-state }
          command: [tini, --, ovn-icctl, monitor]
          args:
            - {{ include "ovn-ic-tools.listenOption" $component | quote }}
            {{- if $webUi.tokenSecretName }}
            - --http-token-file=/web-ui/token
            {{- end }}
            {{- if $service.enabled }}
            # The monitor rejects requests for unknown host names.
            - --metrics-host={{ $name }}
            {{- range list "" ".svc" ".svc.cluster.local" }}
            - --metrics-host={{ $name }}.{{ $.Release.Namespace }}{{ . }}
            {{- end }}
            {{- end }}
            {{- range $webUi.hosts }}
            - --metrics-host={{ . }}
            {{- end }}
            {{- range .Values.monitor.extraArgs }}
            - {{ quote . }}
            {{- end }}
          ports:
            - { name: metrics, containerPort: {{ .Values.monitor.port }} }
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
{{- if $service.enabled }}
{{- $_ := required "monitor.webUi.tokenSecretName is not set: set it to a Secret with the key \"token\", or set monitor.service.enabled to false" $webUi.tokenSecretName }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,62}$" $name) }}
  {{- fail (printf "the Service name %q must start with a letter, and have no dots and at most 63 characters: set fullnameOverride to another prefix" $name) }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "ovn-ic-tools.metadata" $component | nindent 2 }}
  {{- with $service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ $service.type }}
  sessionAffinity: {{ $service.sessionAffinity }}
  selector:
    {{- include "ovn-ic-tools.selectorLabels" $component | nindent 4 }}
  ports:
    - { name: http, port: {{ $service.port }}, targetPort: metrics }
{{- end }}
{{- end }}
