# April's charges are three hourly ticks, the last ending at 02:20, and a full
# month charged in advance to its last hour. Verify all charges and explain one.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "
        SELECT s.name, sum(c.amount_micros), bool_and(c.finalized), to_char(max(c.window_start) AT TIME ZONE 'UTC', 'MM-DD HH24'),
               bool_or(c.details @> '{\"closeOut\": true}')
          FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         WHERE c.charge_source = 'subscription' AND c.window_start >= '2031-04-01T00:00:00Z'
         GROUP BY s.name ORDER BY s.name" | tr '\n' ';')
      want='hourly|750000|t|04-01 02|t;monthly|300000000|t|04-30 23|t;'
      test "$got" = "$want" || { printf 'want %s\ngot  %s\n' "$want" "$got"; exit 1; }
  - script: |
      export POSTGRES_CONNECTION_STRING="$DSN"
      "$PROVIDER" verify
      "$PROVIDER" verify | grep -q ': 0 differences$'
  - script: |
      export POSTGRES_CONNECTION_STRING="$DSN"
      output=$("$PROVIDER" explain acme/monthly 2031-03-31T23 subscription)
      echo "$output"
      echo "$output" | grep -q '2031-04-01T00:00:00Z  the 1st since activation'
      echo "$output" | grep -q 'micros, as recorded$'
  # This hour replays the 10:00 recording: 0.96180 core-hours at 35650 micros.
  - script: |
      export POSTGRES_CONNECTION_STRING="$DSN"
      output=$("$PROVIDER" explain acme/hourly 2031-03-31T22 cpuHour)
      echo "$output"
      echo "$output" | grep -q '^cpuHour: 34288 micros'
      echo "$output" | grep -q 'Amount      34288 micros, as recorded$'
