apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      # Both Subscriptions are charged for every hour.
      hours=$("$PSQL" "$DSN" -Atc "SELECT string_agg(hours, ' ') FROM (SELECT string_agg(DISTINCT to_char(window_start AT TIME ZONE 'UTC', 'HH24'), ',') hours FROM subscription_charges WHERE finalized GROUP BY subscription_uid) x")
      echo "$hours"
      [ "$hours" = "08,09,10 08,09,10" ]
