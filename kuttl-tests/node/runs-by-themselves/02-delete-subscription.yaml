apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: kubectl delete subscriptions.finops.stakater.com acme-web -n acme --wait=false
