# The final charges are five ticks, the last (12:20 to 13:20) in full and in
# advance, and five hours of usage, the last up to the deletion.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -F' ' -c "
        SELECT charge_source, count(*) FILTER (WHERE amount_micros > 0), bool_and(finalized), to_char(max(window_start) AT TIME ZONE 'UTC', 'HH24:MI'),
               CASE charge_source WHEN 'subscription' THEN sum(amount_micros) END
          FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         WHERE s.name = 'acme-web'
         GROUP BY charge_source ORDER BY charge_source" | tr '\n' ';')
      want='cpuHour 5 t 12:00 ;networkGb 5 t 12:00 ;ramGbHour 5 t 12:00 ;subscription 5 t 13:00 1250000;'
      test "$got" = "$want" || { printf 'want %s\ngot  %s\n' "$want" "$got"; exit 1; }
  # Recomputing the final charges gives the stored amounts.
  - script: |
      export POSTGRES_CONNECTION_STRING="$DSN"
      "$PROVIDER" verify
      "$PROVIDER" verify | grep -q ': 0 differences$'
