# A remote is ssl:HOST:PORT or tcp:HOST:PORT. For a cluster, list all members, separated by commas.
#
# The probes and the metrics use IPv4. If the pods' primary address is IPv6, add --metrics-listen=[::]:9476 to
# controller.extraArgs and --metrics-listen=[::]:9477 to monitor.extraArgs. Otherwise, the pods keep restarting.
# Pods with hostNetwork do not need these options.

# The prefix of all object names. Default: the release's name, to which a subchart appends its name or alias.
fullnameOverride: ""

image:
  # Required, and preset in a released chart. An image that was built from contrib/Containerfile.
  repository: ""
  # Default: the chart's appVersion.
  tag: ""
  # A digest, as sha256:HEX. It takes precedence over the tag.
  digest: ""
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
  # The port for the metrics and the health probes.
  port: 9476
  # Options of ovn-ic(8), such as --ic-sb-read=REMOTES. To scrape through a DNS name, add --metrics-host=NAME.
  extraArgs: []
  resources:
    requests: { cpu: 50m, memory: 128Mi }
    limits: { memory: 1Gi }
  nodeSelector: {}
  tolerations: []
  # The replicas prefer different nodes, unless this has its own podAntiAffinity.
  affinity: {}
  priorityClassName: ""
  # Uses the node's network, so that the pods do not depend on the pod network. See "Host network" in README.md.
  hostNetwork: false
  # Default: ClusterFirst, or ClusterFirstWithHostNet with hostNetwork. "Default" selects the node's resolver.
  dnsPolicy: ""
  # A key that the chart sets, such as `app`, is an error.
  podLabels: {}
  podAnnotations: {}
  # Helm merges your fields with these. Set a field to null to remove it, for example if the platform assigns the
  # IDs. The Secrets are readable only through the pod's fsGroup.
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    seccompProfile: { type: RuntimeDefault }
  # The chart's own volumes are named config, monitor-state, pki, run, snapshots and web-ui.
  extraVolumes: []
  extraVolumeMounts: []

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
  # The port for the metrics, the health probes and the web UI.
  port: 9477
  # An existing PersistentVolumeClaim for the losses and the incidents, with ReadWriteMany if the pods can run on several
  # nodes. With "", they survive a restart of the container, but not a replacement of the pod.
  stateClaimName: ""
  # The identities of the findings to mute, as `ovn-icctl doctor -v --from URL` prints them.
  mutes: []
  webUi:
    # Enables the web UI. An existing Secret whose key `token` has at least 16 characters.
    tokenSecretName: ""
    # The DNS names under which clients reach the monitor, such as the host of an Ingress. IP addresses, localhost
    # and the Service's names in cluster.local are always accepted.
    hosts: []
  # A Service for the web UI. Requires webUi.tokenSecretName. Admit its clients in networkPolicy.webUiPeers.
  service:
    enabled: false
    type: ClusterIP
    port: 80
    # The page reloads whenever its event stream reaches another replica.
    sessionAffinity: ClientIP
    annotations: {}
  # Options of ovn-icctl-monitor(8).
  extraArgs: []
  resources:
    requests: { cpu: 50m, memory: 256Mi }
    limits: { memory: 2Gi }
  # The remaining values are described under `controller`.
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""
  hostNetwork: false
  dnsPolicy: ""
  podLabels: {}
  podAnnotations: {}
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    seccompProfile: { type: RuntimeDefault }
  extraVolumes: []
  extraVolumeMounts: []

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
  # The remaining values are described under `controller`.
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""
  hostNetwork: false
  dnsPolicy: ""
  podLabels: {}
  podAnnotations: {}
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    # Otherwise, each mount makes the existing snapshots accessible to the group.
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  extraVolumes: []
  extraVolumeMounts: []

# Restricts the clients of the metrics ports. Kubelet probes are always allowed.
networkPolicy:
  enabled: true
  # The namespace whose pods may connect to the controllers and the monitors.
  prometheusNamespace: monitoring
  # Other clients of the monitors, as in the `from` list of a NetworkPolicy.
  webUiPeers: []

# Scrapes the controllers and the monitors. Requires the Prometheus Operator. Without the operator, copy the pod
# labels `app` and `zone` to the target labels `job` and `zone`, which the alert rules and the dashboard need.
podMonitor:
  enabled: false
  # The labels that the podMonitorSelector of your Prometheus resource matches.
  labels: {}

# The alert rules. Requires the Prometheus Operator.
prometheusRule:
  enabled: false
  # The labels that the ruleSelector of your Prometheus resource matches.
  labels: {}
  # The address at which the recipients of the alerts can read docs/runbook.md.
  runbookUrl: docs/runbook.md
  # The address of this directory of the source tree, which has a help page for each check.
  checksUrl: src/analysis/doctor/checks
  # The Prometheus jobs that you run outside this chart: ovn-ic-gateway-ping, ovn-ic-monitor or both. The rules alert
  # if a listed job has no targets.
  externalJobs: []

# A ConfigMap with the Grafana dashboard.
dashboard:
  enabled: false
  # The labels that Grafana's dashboard sidecar matches.
  labels: { grafana_dashboard: "1" }
