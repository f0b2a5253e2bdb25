# Only one tick is charged: minPeriods adds no charges.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "
        SELECT s.name, sum(c.amount_micros), bool_and(c.finalized)
          FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         WHERE s.name IN ('ended', 'waiting') AND c.charge_source = 'subscription'
         GROUP BY s.name" | tr '\n' ';')
      want='ended|1000|t;'
      test "$got" = "$want" || { printf 'want %s\ngot  %s\n' "$want" "$got"; exit 1; }
  # Recomputing the final charges gives the stored amounts.
  - script: |
      export POSTGRES_CONNECTION_STRING="$DSN"
      "$PROVIDER" verify
      "$PROVIDER" verify | grep -q ': 0 differences$'
