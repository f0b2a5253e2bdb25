apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: kubectl delete costjob charges-hourly -n finops-operator-system
  - command: ${HARNESS} controller -- --builtin-release-after=1h
  - command: kubectl delete subscriptions.finops.stakater.com acme-web -n acme --wait=false
