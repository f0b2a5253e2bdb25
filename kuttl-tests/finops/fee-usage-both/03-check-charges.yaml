# The hour that was final keeps its price.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "
        SELECT to_char(window_start AT TIME ZONE 'UTC', 'HH24'), unit_price_micros
          FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         WHERE s.name = 'usage' AND charge_source = 'cpuHour' AND extract(hour FROM window_start AT TIME ZONE 'UTC') IN (9, 10, 12)
         ORDER BY window_start" | tr '\n' ';')
      want='09|35650;10|35650;12|71300;'
      test "$got" = "$want" || { printf 'want %s\ngot  %s\n' "$want" "$got"; exit 1; }
  # Each status amount equals the sum of its rows.
  - script: |
      for name in fee usage both; do
        shown=$(kubectl get subscriptions.finops.stakater.com $name -n acme -o jsonpath='{.status.costs[2].current}')
        stored=$("$PSQL" "$DSN" -XAtq -c "
          SELECT sum(amount_micros) FROM subscription_charges c
           WHERE subscription_uid = (SELECT uid FROM subscriptions WHERE name = '$name' ORDER BY id DESC LIMIT 1)")
        test "$shown" = "$stored" || { echo "$name: status shows $shown, rows add up to $stored"; exit 1; }
      done
  # Recomputing the final charges gives the stored amounts.
  - script: |
      export POSTGRES_CONNECTION_STRING="$DSN"
      "$PROVIDER" verify
      "$PROVIDER" verify | grep -q ': 0 differences$'
  - script: |
      export POSTGRES_CONNECTION_STRING="$DSN"
      output=$("$PROVIDER" explain acme/both 2031-03-03T10 cpuHour)
      echo "$output"
      echo "$output" | grep -q '^cpuHour: 34288 micros'
      echo "$output" | grep -q 'Quantity    0.9618$'
      echo "$output" | grep -q 'Amount      34288 micros, as recorded$'
