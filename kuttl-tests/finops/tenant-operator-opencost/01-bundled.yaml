# The OpenCost resource does not exist yet.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: ${HARNESS} controller MTO_ENABLED=true
---
apiVersion: finops.stakater.com/v1alpha1
kind: FinOpsProvider
metadata: {name: default}
spec:
  awsoptions: {cloudIntegrationSecret: hush-cloud-key, pricingModelSource: Pricebook}
