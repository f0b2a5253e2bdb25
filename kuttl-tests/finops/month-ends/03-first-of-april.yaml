# One April tick is due at 01:00. Delete the hourly Subscription at 01:30.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      at=2031-04-01T01:00:00Z
      "$HARNESS" time $at
      "$HARNESS" costjob finops-operator-system/allocations-hourly $at
      "$HARNESS" costjob finops-operator-system/charges-hourly $at
      "$HARNESS" time 2031-04-01T01:30:00Z
      kubectl delete subscriptions.finops.stakater.com hourly -n acme --wait=false
