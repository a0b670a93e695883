{{/*
The templates that describe a component take a dictionary with these keys:
  root      the chart's context
  name      the name of the component's objects
  app       the value of the label `app`, which becomes the Prometheus job
  values    the component's values
  config    the text of the component's config file
*/}}

{{/*
The prefix of all object names. Takes the chart's context. A subchart shares its release with other charts, so it
appends its name or alias.
*/}}
{{- define "ovn-ic-tools.fullname" -}}
{{- $suffix := ternary "" (printf "-%s" .Chart.Name | lower | replace "_" "-") .Chart.IsRoot }}
{{- .Values.fullnameOverride | default (print .Release.Name $suffix) }}
{{- end }}

{{/* The labels that distinguish this chart's pods from those of other releases and aliases. Takes the chart's context. */}}
{{- define "ovn-ic-tools.instanceLabels" -}}
app.kubernetes.io/name: {{ .Chart.Name | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The labels of every object. Takes the chart's context. */}}
{{- define "ovn-ic-tools.labels" -}}
{{ include "ovn-ic-tools.instanceLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The metadata of an object. Takes `root`, `name` and optionally more `labels`. */}}
{{- define "ovn-ic-tools.metadata" -}}
name: {{ .name | quote }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- merge (dict) (include "ovn-ic-tools.labels" .root | fromYaml) (.labels | default dict) | toYaml | nindent 2 }}
{{- end }}

{{/* The labels that select a component's pods. */}}
{{- define "ovn-ic-tools.selectorLabels" -}}
app: {{ .app }}
{{ include "ovn-ic-tools.instanceLabels" .root }}
{{- end }}

{{/* The metadata of a component's pods. Optionally takes the chart's own `podLabels` and `podAnnotations`. */}}
{{- define "ovn-ic-tools.podMetadata" -}}
{{- $labels := merge (include "ovn-ic-tools.selectorLabels" . | fromYaml) (.podLabels | default dict) }}
{{- $annotations := deepCopy (.podAnnotations | default dict) }}
{{- range $setting, $entries := dict "podLabels" $labels "podAnnotations" $annotations }}
  {{- range $key, $value := index $.values $setting }}
    {{- if hasKey $entries $key }}
      {{- fail (printf "%s cannot set %q on the %s pods, because the chart sets it: use another key" $setting $key $.app) }}
    {{- end }}
    {{- $_ := set $entries $key $value }}
  {{- end }}
{{- end -}}
labels:
  {{- toYaml $labels | nindent 2 }}
{{- with $annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The remote of an IC database. Takes `root`, and "nb" or "sb" as `database`. */}}
{{- define "ovn-ic-tools.icRemote" -}}
{{- $message := printf "ic.%s is not set: set it to the remote of IC-%s, such as ssl:HOST:PORT" .database (upper .database) }}
{{- required $message (get .root.Values.ic .database) }}
{{- end }}

{{/* A config file with the databases of all zones. Takes the chart's context. */}}
{{- define "ovn-ic-tools.deploymentConfig" -}}
{{- $ic := dict }}
{{- range list "nb" "sb" }}
  {{- $_ := set $ic . (include "ovn-ic-tools.icRemote" (dict "root" $ "database" .)) }}
{{- end }}
{{- $_ := required "zones is empty: set zones.NAME.nb and zones.NAME.sb for each zone, or set monitor.enabled and snapshot.enabled to false" (keys .Values.zones | join ",") }}
{{- range $name, $zone := .Values.zones }}
  {{- range list "nb" "sb" }}
    {{- $_ := required (printf "zones.%s.%s is not set: set it to the remote of the zone's %s, such as ssl:HOST:PORT" $name . (upper .)) (get $zone .) }}
  {{- end }}
{{- end }}
{{- toToml (dict "ic" $ic "zones" .Values.zones "tls" .Values.tls) }}
{{- end }}

{{/* A component's ConfigMap. */}}
{{- define "ovn-ic-tools.configMap" -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "ovn-ic-tools.metadata" . | nindent 2 }}
data:
  ovn-ic.toml: |
    {{- .config | trim | nindent 4 }}
{{- end }}

{{/* The fields that all pods have. The last one is `volumes`, so that the caller can append to it. */}}
{{- define "ovn-ic-tools.pod" -}}
automountServiceAccountToken: false
terminationGracePeriodSeconds: 5
securityContext:
  {{- toYaml .values.podSecurityContext | nindent 2 }}
{{- if .values.hostNetwork }}
hostNetwork: true
{{- end }}
dnsPolicy: {{ .values.dnsPolicy | default (ternary "ClusterFirst" "ClusterFirstWithHostNet" (not .values.hostNetwork)) }}
{{- with .values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with .root.Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
volumes:
  - name: config
    configMap: { name: {{ quote .name }} }
  {{- with .values.secretName }}
  - name: pki
    secret: { secretName: {{ quote . }}, defaultMode: 0440 }
  {{- end }}
  {{- range .values.extraVolumes }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/* The fields that all containers have. The last one is `volumeMounts`, so that the caller can append to it. */}}
{{- define "ovn-ic-tools.container" -}}
{{- $image := .root.Values.image }}
{{- $repository := required "image.repository is not set: set it to an image that was built from contrib/Containerfile" $image.repository -}}
name: {{ .app }}
{{- if $image.digest }}
image: {{ printf "%s@%s" $repository $image.digest | quote }}
{{- else }}
image: {{ printf "%s:%s" $repository ($image.tag | default .root.Chart.AppVersion) | quote }}
{{- end }}
imagePullPolicy: {{ $image.pullPolicy }}
resources: {{ toJson .values.resources }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
volumeMounts:
  - { name: config, mountPath: /etc/ovn, readOnly: true }
  {{- if .values.secretName }}
  - { name: pki, mountPath: /pki, readOnly: true }
  {{- end }}
  {{- range .values.extraVolumeMounts }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/*
The option for the metrics port. A node can have public addresses, so a pod in its network listens only on the address
that the kubelet and Prometheus use. Other pods also listen on loopback, which `kubectl port-forward` needs.
*/}}
{{- define "ovn-ic-tools.listenOption" -}}
--metrics-listen={{ if .values.hostNetwork }}[$(POD_IP)]{{ else }}0.0.0.0{{ end }}:{{ .values.port }}
{{- end }}

{{/* The environment variable that "ovn-ic-tools.listenOption" refers to. */}}
{{- define "ovn-ic-tools.podIpVariable" -}}
{ name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
{{- end }}

{{/* The fields of a Deployment's spec, except for the pod template. */}}
{{- define "ovn-ic-tools.rollout" -}}
replicas: {{ .values.replicas }}
selector:
  matchLabels:
    {{- include "ovn-ic-tools.selectorLabels" . | nindent 4 }}
strategy:
  {{- if .values.hostNetwork }}
  # An additional pod would stay pending if the old pods occupied the port on all eligible nodes.
  rollingUpdate: { maxUnavailable: 1, maxSurge: 0 }
  {{- else }}
  # A ready pod stops only after its replacement is ready, so a wrong value cannot stop the only replica.
  rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  {{- end }}
{{- end }}

{{/* The affinity of a Deployment's pods. Spreads them over the nodes, unless the values have a podAntiAffinity. */}}
{{- define "ovn-ic-tools.affinity" -}}
{{- with .values.affinity }}
{{- toYaml . }}
{{ end }}
{{- if not (hasKey (.values.affinity | default dict) "podAntiAffinity") -}}
podAntiAffinity:
  preferredDuringSchedulingIgnoredDuringExecution:
    - weight: 1
      podAffinityTerm:
        topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels:
            {{- include "ovn-ic-tools.selectorLabels" . | nindent 12 }}
{{- end }}
{{- end }}

{{/* The PodDisruptionBudget and the NetworkPolicy of a Deployment. Optionally takes more `peers` to admit. */}}
{{- define "ovn-ic-tools.policies" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "ovn-ic-tools.metadata" . | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "ovn-ic-tools.selectorLabels" . | nindent 6 }}
  maxUnavailable: 1
  # Pods that are not ready must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
{{- if .root.Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "ovn-ic-tools.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "ovn-ic-tools.selectorLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: {{ quote .root.Values.networkPolicy.prometheusNamespace }}
        {{- range .peers }}
        - {{ toJson . }}
        {{- end }}
      ports:
        - { protocol: TCP, port: metrics }
{{- end }}
{{- end }}
