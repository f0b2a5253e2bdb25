# The Offering is not ready, because a required Offering is missing.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: web, namespace: acme}
spec:
  pricing: {}
  compatibility:
    requiredOfferings:
      - {name: base, namespace: acme}
