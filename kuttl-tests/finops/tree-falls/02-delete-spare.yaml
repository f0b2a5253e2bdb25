apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      kubectl delete subscriptions.finops.stakater.com node-3 -n spared --wait=false
