{{- if .Values.snapshot.enabled }}
{{- $claim := required "snapshot.claimName is not set: set it to a PersistentVolumeClaim for the snapshots" .Values.snapshot.claimName }}
{{- $config := include "ovn-ic-tools.deploymentConfig" . }}
{{- $name := printf "%s-snapshot" (include "ovn-ic-tools.fullname" .) }}
{{- if gt (len $name) 52 }}
  {{- fail (printf "the CronJob name %q must have at most 52 characters: set fullnameOverride to a shorter prefix" $name) }}
{{- end }}
{{- $component := dict "root" . "name" $name "app" "ovn-ic-snapshot" "values" .Values.snapshot "config" $config }}
{{- include "ovn-ic-tools.configMap" $component }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "ovn-ic-tools.metadata" $component | nindent 2 }}
spec:
  schedule: {{ quote .Values.snapshot.schedule }}
  # A job whose pod cannot start must not block the later ones.
  concurrencyPolicy: Replace
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          {{- include "ovn-ic-tools.podMetadata" $component | nindent 10 }}
        spec:
          {{- include "ovn-ic-tools.pod" $component | nindent 10 }}
            - name: snapshots
              persistentVolumeClaim: { claimName: {{ quote $claim }} }
          {{- with .Values.snapshot.affinity }}
          affinity: {{ toJson . }}
          {{- end }}
          restartPolicy: Never
          containers:
            - {{- include "ovn-ic-tools.container" $component | nindent 14 }}
                - { name: snapshots, mountPath: /snapshots }
              command: [tini, --, sh, -c]
              args:
                - day=`date +%a` && exec ovn-icctl snapshot save --overwrite "/snapshots/$day.snap"
{{- end }}
