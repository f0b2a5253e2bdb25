apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      at=2031-04-01T00:00:00Z
      "$HARNESS" time $at
      "$HARNESS" costjob finops-operator-system/allocations-hourly $at
      "$HARNESS" costjob finops-operator-system/charges-hourly $at
  # March's fees are final.
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "
        SELECT s.name, count(*) FILTER (WHERE c.amount_micros > 0), bool_and(c.finalized),
               to_char(max(c.window_start) FILTER (WHERE c.amount_micros > 0) AT TIME ZONE 'UTC', 'MM-DD HH24'),
               sum(c.amount_micros) - CASE s.name WHEN 'monthly'
                   THEN floor(300000000 * extract(epoch FROM '2031-04-01T00:00:00Z' - min(s.activated_at)) / 2629800) ELSE 687 * 250000 END
          FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         WHERE c.charge_source = 'subscription' AND c.window_start < '2031-04-01T00:00:00Z'
         GROUP BY s.name ORDER BY s.name" | tr '\n' ';')
      want='hourly|687|t|03-31 23|0;monthly|1|t|03-31 23|0;'
      test "$got" = "$want" || { printf 'want %s\ngot  %s\n' "$want" "$got"; exit 1; }
