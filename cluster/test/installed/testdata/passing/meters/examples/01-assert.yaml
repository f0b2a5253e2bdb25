apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: NAMESPACE=acme; . "$ASSERTIONS"; ready acme-usage
  - command: kubectl get cronjob meters-hourly-cronjob charges-hourly-cronjob -n finops-operator-system
