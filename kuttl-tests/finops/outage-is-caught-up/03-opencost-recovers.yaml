# OpenCost responds in time again at 22:00.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      "$HARNESS" time 2031-03-03T22:00:00Z
      kubectl patch costjob allocations-hourly -n finops-operator-system --type=merge -p '{"spec":{"openCostFetchTimeout":"2m"}}'
      until kubectl get cronjob allocations-hourly-cronjob -n finops-operator-system -o yaml | grep -A1 OPENCOST_FETCH_TIMEOUT | grep -q 2m0s; do sleep 0.2; done
      "$HARNESS" costjob finops-operator-system/allocations-hourly 2031-03-03T22:00:00Z
