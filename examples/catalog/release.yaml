apiVersion: solar.opendefense.cloud/v1alpha1
kind: Release
metadata:
  name: portal
spec:
  # "solarctl explain platform-service:2.3.0" prints this name. It is the same in every cluster.
  componentVersionRef: {name: example-com-platform-service-2-3-0-4f8b147d}
  targetNamespace: acme
---
# Binds the Release to both Targets. Updates reach production only after approval.
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Profile
metadata:
  name: portal
spec:
  releaseRef: {name: portal}
  targetSelector:
    matchLabels: {fleet: edge}
  waves:
    - name: canary
      targetSelector:
        matchLabels: {stage: canary}
    - name: production
      targetSelector:
        matchLabels: {stage: production}
  healthGate: {mode: Manual}
