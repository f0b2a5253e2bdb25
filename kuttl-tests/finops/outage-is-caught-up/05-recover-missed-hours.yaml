# The procedure of docs/guides/collect.md#recover-missed-hours, after an outage longer than
# the backfill limit of 48 hours.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      now=2031-03-06T03:00:00Z
      "$HARNESS" time $now
      "$HARNESS" costjob finops-operator-system/charges-hourly $now
      kubectl get events -n finops-operator-system --field-selector reason=HoursOverdue -o name | grep -q .

      "$HARNESS" controller MAX_BACKFILL_HOURS=240
      until [ "$(kubectl set env cronjobs --all --list -n finops-operator-system | grep -c MAX_BACKFILL_HOURS=240)" = 2 ]; do sleep 0.2; done
      kubectl delete jobs -n finops-operator-system -l finops.stakater.com/costjob
      "$HARNESS" costjob finops-operator-system/allocations-hourly $now
      "$HARNESS" costjob finops-operator-system/charges-hourly $now
