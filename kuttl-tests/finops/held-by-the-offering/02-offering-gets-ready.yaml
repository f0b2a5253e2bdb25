# Create the required Offering.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: base, namespace: acme}
spec:
  pricing: {}
