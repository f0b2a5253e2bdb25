# Delete all three at 09:30. At 10:00 the charge run precedes usage collection.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      at=2031-03-03T09:00:00Z
      "$HARNESS" time $at
      "$HARNESS" costjob finops-operator-system/allocations-hourly $at
      "$HARNESS" costjob finops-operator-system/charges-hourly $at
      "$HARNESS" time 2031-03-03T09:30:00Z
      kubectl delete subscriptions.finops.stakater.com promised monthly usage -n acme --wait=false
      for name in promised monthly usage; do
        kubectl wait subscriptions.finops.stakater.com/$name -n acme --for=condition=Active=False --timeout=240s
      done
      at=2031-03-03T10:00:00Z
      "$HARNESS" time $at
      "$HARNESS" costjob finops-operator-system/charges-hourly $at
