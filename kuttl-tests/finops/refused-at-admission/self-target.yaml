apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: loop, namespace: acme}
spec:
  offeringRef: {name: platform-standard, namespace: catalogue}
  lifecycle:
    targetRef: {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, name: loop, namespace: acme}
