apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: kubectl delete subscriptions.finops.stakater.com node-1 -n acme --wait=false
