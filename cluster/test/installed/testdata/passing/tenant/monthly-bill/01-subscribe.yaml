apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply: [../../catalogue.yaml]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: plan}
spec:
  offeringRef: {name: workspace, namespace: default}
