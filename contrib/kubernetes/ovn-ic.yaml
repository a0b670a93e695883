# Active and standby controllers for a Kubernetes cluster that forms one OVN availability zone. Set the image
# name, the zone label and the remotes; see docs/installation.md. Do not use this file with kube-ovn.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ovn-ic
  namespace: ovn-ic
  labels: { app: ovn-ic }
spec:
  replicas: 2
  selector:
    matchLabels: { app: ovn-ic }
  strategy:
    # Keep at least one instance running during an update.
    rollingUpdate: { maxUnavailable: 1, maxSurge: 1 }
  template:
    metadata:
      # The alert rules group the controllers by the zone label. Set it to NB_Global.name.
      labels: { app: ovn-ic, zone: az1 }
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
                  matchLabels: { app: ovn-ic }
      containers:
        - name: ovn-ic
          image: registry.example/ovn-ic:0.1.0
          args:
            - --ovnnb-db=ssl:ovn-nb.ovn.svc:6641
            - --ovnsb-db=ssl:ovn-sb.ovn.svc:6642
            - --ic-nb-db=ssl:ic.example:6645
            - --ic-sb-db=ssl:ic.example:6646
            - --private-key=/pki/key.pem
            - --certificate=/pki/cert.pem
            - --ca-cert=/pki/ca.pem
            - --log-format=json
            # To scrape through a DNS name instead of the pod's IP address, add --metrics-host=NAME.
            - --metrics-listen=0.0.0.0:9476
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
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: pki, mountPath: /pki, readOnly: true }
            - { name: run, mountPath: /run/ovn }
      terminationGracePeriodSeconds: 5
      volumes:
        - name: pki
          secret: { secretName: ovn-ic-pki, defaultMode: 0440 }
        - name: run
          emptyDir: { medium: Memory }
---
# Restrict metrics access to Prometheus in the monitoring namespace. Kubelet probes are always allowed.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ovn-ic
  namespace: ovn-ic
spec:
  podSelector:
    matchLabels: { app: ovn-ic }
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
  name: ovn-ic
  namespace: ovn-ic
spec:
  selector:
    matchLabels: { app: ovn-ic }
  maxUnavailable: 1
  # Pods that are not ready must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
