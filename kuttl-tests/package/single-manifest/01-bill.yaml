apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      "$HARNESS" costjob finops-operator-system/allocations-hourly
      "$HARNESS" costjob finops-operator-system/charges-hourly
      # The Offerings cost 0.25 and 0.40 for a whole hour.
      fees=$("$PSQL" "$DSN" -Atc "SELECT max(amount_micros) FROM subscription_charges WHERE finalized AND charge_source = 'subscription' GROUP BY subscription_uid ORDER BY 1" | xargs)
      [ "$fees" = "250000 400000" ] || { echo "hourly fees: $fees"; exit 1; }
