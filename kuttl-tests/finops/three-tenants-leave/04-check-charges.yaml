# The charges remain. The monthly fee is prorated over the rest of March, using
# the fixed month length.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "
        SELECT s.name, c.charge_source, sum(c.amount_micros) FILTER (WHERE s.name <> 'monthly' AND c.charge_source = 'subscription'),
               bool_and(c.finalized),
               to_char(max(c.window_start) FILTER (WHERE c.amount_micros > 0) AT TIME ZONE 'UTC', 'DD HH24'),
               sum(c.amount_micros) FILTER (WHERE s.name = 'monthly')
                 = floor(300000000 * extract(epoch FROM '2031-04-01T00:00:00Z' - min(s.activated_at)) / 2629800)
          FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         GROUP BY s.name, c.charge_source ORDER BY s.name" | tr '\n' ';')
      want='monthly|subscription||t|31 23|t;promised|subscription|2000000|t|03 10|;usage|cpuHour||t|03 09|;'
      test "$got" = "$want" || { printf 'want %s\ngot  %s\n' "$want" "$got"; exit 1; }
  # Recomputing the final charges gives the stored amounts.
  - script: |
      export POSTGRES_CONNECTION_STRING="$DSN"
      "$PROVIDER" verify
      "$PROVIDER" verify | grep -q ': 0 differences$'
