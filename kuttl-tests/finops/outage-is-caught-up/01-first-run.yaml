# The controller passes these settings to collector pods.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      "$HARNESS" controller SETTLE_DELAY=0 MAX_BACKFILL_HOURS=48
      "$HARNESS" time 2031-03-03T09:00:00Z
      until kubectl get cronjob allocations-hourly-cronjob -n finops-operator-system -o yaml | grep -q MAX_BACKFILL_HOURS; do sleep 0.2; done
      "$HARNESS" costjob finops-operator-system/allocations-hourly 2031-03-03T09:00:00Z
