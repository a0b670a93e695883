# Two instances of `ovn-icctl monitor`, each of which reports on all zones. Set the image name and the
# remotes; see docs/installation.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: ovn-ic-monitor
  namespace: ovn-ic
data:
  ovn-ic.toml: |
    [ic]
    nb = "ssl:ic.example:6645"
    sb = "ssl:ic.example:6646"

    [zones]
    az1 = { nb = "ssl:az1.example:6641", sb = "ssl:az1.example:6642" }
    az2 = { nb = "ssl:az2.example:6641", sb = "ssl:az2.example:6642" }

    [tls]
    private-key = "/pki/key.pem"
    certificate = "/pki/cert.pem"
    ca-cert = "/pki/ca.pem"
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ovn-ic-monitor
  namespace: ovn-ic
  labels: { app: ovn-ic-monitor }
spec:
  replicas: 2
  selector:
    matchLabels: { app: ovn-ic-monitor }
  strategy:
    # Keep at least one instance running during an update.
    rollingUpdate: { maxUnavailable: 1, maxSurge: 1 }
  template:
    metadata:
      labels: { app: ovn-ic-monitor }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 1
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: ovn-ic-monitor }
      containers:
        - name: ovn-ic-monitor
          image: registry.example/ovn-ic:0.1.0
          command: [ovn-icctl, monitor]
          args:
            - --config=/etc/ovn/ovn-ic.toml
            # To scrape through a DNS name instead of the pod's IP address, add --metrics-host=NAME.
            # To enable the web UI, mount a Secret and add --http-token-file=FILE.
            - --metrics-listen=0.0.0.0:9477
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
          resources:
            requests: { cpu: 50m, memory: 256Mi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: pki, mountPath: /pki, readOnly: true }
            - { name: config, mountPath: /etc/ovn, readOnly: true }
      terminationGracePeriodSeconds: 5
      volumes:
        - name: pki
          secret: { secretName: ovn-ic-monitor-pki, defaultMode: 0440 }
        - name: config
          configMap: { name: ovn-ic-monitor }
---
# Restrict metrics access to Prometheus in the monitoring namespace. Kubelet probes are always allowed.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ovn-ic-monitor
  namespace: ovn-ic
spec:
  podSelector:
    matchLabels: { app: ovn-ic-monitor }
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring }
      ports:
        - { protocol: TCP, port: metrics }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ovn-ic-monitor
  namespace: ovn-ic
spec:
  selector:
    matchLabels: { app: ovn-ic-monitor }
  maxUnavailable: 1
  # Pods that are not ready must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
