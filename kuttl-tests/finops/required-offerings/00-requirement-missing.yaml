# An Offering is not ready while one that it requires is missing or not ready.
# The chain disk -> vm -> host becomes ready once its last member exists.
apiVersion: v1
kind: Namespace
metadata: {name: acme}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: disk, namespace: acme}
spec:
  pricing: {}
  compatibility:
    requiredOfferings:
      - {name: vm, namespace: acme}
