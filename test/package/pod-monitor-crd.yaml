# Stands in for the Prometheus Operator's definition, which neither Debian nor conda-forge packages. It has only
# the fields that contrib/kubernetes uses. Check a new field against the operator's API reference.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: podmonitors.monitoring.coreos.com
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: { kind: PodMonitor, plural: podmonitors }
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [selector]
              properties:
                selector: { type: object, x-kubernetes-preserve-unknown-fields: true }
                jobLabel: { type: string }
                podTargetLabels: { type: array, items: { type: string } }
                podMetricsEndpoints:
                  type: array
                  items:
                    type: object
                    properties:
                      port: { type: string }
                      interval: { type: string }
