apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: kubectl delete subscriptions.finops.stakater.com acme-web acme-platform -n acme --wait=false
