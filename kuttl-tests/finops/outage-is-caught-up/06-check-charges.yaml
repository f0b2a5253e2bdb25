# No hour is in doubt, and each of the 65 hours from 10:00 on has a final CPU charge.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "SELECT (SELECT count(doubt) FROM allocation_hours), count(DISTINCT window_start) FROM subscription_charges
        WHERE finalized AND charge_source = 'cpuHour' AND amount_micros > 0 AND window_start >= '2031-03-03T10:00:00Z'")
      test "$got" = "0|65" || { echo "got $got"; exit 1; }
