# Delete the monthly Subscription in mid-April.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      at=2031-04-01T02:00:00Z
      "$HARNESS" time $at
      "$HARNESS" costjob finops-operator-system/allocations-hourly $at
      "$HARNESS" costjob finops-operator-system/charges-hourly $at
      "$HARNESS" time 2031-04-15T13:00:00Z
      kubectl delete subscriptions.finops.stakater.com monthly -n acme --wait=false
      kubectl wait subscriptions.finops.stakater.com/monthly -n acme --for=condition=Active=False --timeout=240s
      at=2031-04-15T14:00:00Z
      "$HARNESS" time $at
      "$HARNESS" costjob finops-operator-system/charges-hourly $at
