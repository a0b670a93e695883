{{- if .Values.snapshot.enabled }}
{{- $claim := required "snapshot.claimName is not set: set it to a PersistentVolumeClaim for the snapshots" .Values.snapshot.claimName }}
{{- $config := include "ovn-ic-tools.deploymentConfig" . }}
{{- $name := printf "%s-snapshot" .Release.Name }}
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
          labels:
            {{- include "ovn-ic-tools.selectorLabels" $component | nindent 12 }}
        spec:
          {{- include "ovn-ic-tools.pod" $component | nindent 10 }}
            - name: snapshots
              persistentVolumeClaim: { claimName: {{ quote $claim }} }
          restartPolicy: Never
          containers:
            - {{- include "ovn-ic-tools.container" $component | nindent 14 }}
                - { name: snapshots, mountPath: /snapshots }
              command: [tini, --, sh, -c]
              args:
                - day=`date +%a` && exec ovn-icctl snapshot save --overwrite "/snapshots/$day.snap"
{{- end }}
