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
  # The first run collects five past hours and the current one.
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "SELECT string_agg(to_char(hour AT TIME ZONE 'UTC', 'HH24') || ' ' || state, ', ' ORDER BY hour) FROM allocation_hours")
      test "$got" = "04 final, 05 final, 06 final, 07 final, 08 final, 09 open" || { echo "got $got"; exit 1; }
