# OpenCost times out, so the 12:00 run fails.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      "$HARNESS" time 2031-03-03T12:00:00Z
      kubectl patch costjob allocations-hourly -n finops-operator-system --type=merge -p '{"spec":{"openCostFetchTimeout":"1us"}}'
      until kubectl get cronjob allocations-hourly-cronjob -n finops-operator-system -o yaml | grep -A1 OPENCOST_FETCH_TIMEOUT | grep -q 1µs; do sleep 0.2; done
      if "$HARNESS" costjob finops-operator-system/allocations-hourly 2031-03-03T12:00:00Z; then echo "the run succeeded"; exit 1; fi
