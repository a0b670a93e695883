# A separate namespace, because OVN's own pods need privileges that the restricted level forbids.
apiVersion: v1
kind: Namespace
metadata:
  name: ovn-ic
  labels:
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
