# A remote is ssl:HOST:PORT or tcp:HOST:PORT. For a cluster, list all members, separated by commas.
#
# The probes and the metrics use IPv4. If the pods' primary address is IPv6, add --metrics-listen=[::]:9476 to
# controller.extraArgs and --metrics-listen=[::]:9477 to monitor.extraArgs. Otherwise, the pods keep restarting.

image:
  # Required, and preset in a released chart. An image that was built from contrib/Containerfile.
  repository: ""
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets with the credentials for the registry.
  pullSecrets: []

# Required. The remotes of IC-NB and IC-SB.
ic:
  nb: ""
  sb: ""

# The [tls] table of ovn-ic-config(5), for all components. Each component has its own Secret in /pki.
# The Secrets of cert-manager have the files tls.key, tls.crt and ca.crt.
tls:
  private-key: /pki/key.pem
  certificate: /pki/cert.pem
  ca-cert: /pki/ca.pem

# Active and standby controllers for the availability zone of this cluster.
controller:
  # Set this to false with kube-ovn. When interconnection is disabled, kube-ovn stops only its own controller,
  # and a second controller would register the zone again.
  enabled: true
  # Required. The zone's name in NB_Global. The alert rules group the controllers by this label.
  zone: ""
  # Required. The remotes of the zone's NB and SB.
  nb: ""
  sb: ""
  # An existing Secret to mount in /pki, or "" if no remote uses TLS.
  secretName: ovn-ic-pki
  replicas: 2
  # Options of ovn-ic(8), such as --ic-sb-read=REMOTES. To scrape through a DNS name, add --metrics-host=NAME.
  extraArgs: []
  resources:
    requests: { cpu: 50m, memory: 128Mi }
    limits: { memory: 1Gi }
  nodeSelector: {}
  tolerations: []

# The databases of all zones, as in the [zones] table of ovn-ic-config(5). Required for the monitor and the snapshots.
#   zones:
#     az1: { nb: "ssl:az1.example:6641", sb: "ssl:az1.example:6642" }
#     az2: { nb: "ssl:az2.example:6641", sb: "ssl:az2.example:6642", tls: { ca-cert: /pki/az2-ca.pem } }
zones: {}

# Instances of `ovn-icctl monitor`. Each one reports on all zones, so only one cluster needs them.
monitor:
  enabled: true
  # An existing Secret to mount in /pki, or "" if no remote uses TLS. All databases must accept its certificate.
  secretName: ovn-ic-monitor-pki
  replicas: 2
  # Options of ovn-icctl-monitor(8). To enable the web UI, add a file `token` to the Secret, and
  # --http-token-file=/pki/token here.
  extraArgs: []
  resources:
    requests: { cpu: 50m, memory: 256Mi }
    limits: { memory: 2Gi }
  nodeSelector: {}
  tolerations: []

# A CronJob that runs `ovn-icctl snapshot save`. It keeps one snapshot for each day of the week, such as Mon.snap.
# While any database is unreachable, the job fails and replaces no snapshot. The alert rules do not cover the job.
snapshot:
  enabled: false
  schedule: "10 3 * * *"
  # Required. An existing PersistentVolumeClaim for the snapshots. If its volume ignores fsGroup, as NFS can,
  # make it writable for user 1000.
  claimName: ""
  # An existing Secret to mount in /pki, or "" if no remote uses TLS. All databases must accept its certificate.
  secretName: ovn-ic-monitor-pki
  resources:
    requests: { cpu: 50m, memory: 256Mi }
    limits: { memory: 2Gi }
  nodeSelector: {}
  tolerations: []

# Admits only clients in one namespace to the metrics ports. Kubelet probes are always allowed.
networkPolicy:
  enabled: true
  prometheusNamespace: monitoring

# Scrapes the controllers and the monitors. Requires the Prometheus Operator. Without the operator, copy the pod
# labels `app` and `zone` to the target labels `job` and `zone`, which the alert rules and the dashboard need.
podMonitor:
  enabled: false
  # The labels that the podMonitorSelector of your Prometheus resource matches.
  labels: {}

# The alert rules. Requires the Prometheus Operator. The rules also alert if Prometheus scrapes no monitor or no
# gateway probes; see docs/monitoring.md.
prometheusRule:
  enabled: false
  # The labels that the ruleSelector of your Prometheus resource matches.
  labels: {}
  # The address at which the recipients of the alerts can read docs/runbook.md.
  runbookUrl: docs/runbook.md

# A ConfigMap with the Grafana dashboard.
dashboard:
  enabled: false
  # The labels that Grafana's dashboard sidecar matches.
  labels: { grafana_dashboard: "1" }
