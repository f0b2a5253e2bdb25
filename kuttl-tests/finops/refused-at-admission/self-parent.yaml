apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: loop, namespace: acme}
spec:
  offeringRef: {name: platform-standard, namespace: catalogue}
  parent:
    subscriptionRef: {name: loop, namespace: acme}
