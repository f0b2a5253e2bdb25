# Recreate the parent with the same name and a new UID.
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: platform, namespace: acme}
spec:
  offeringRef: {name: platform, namespace: acme}
