# One tick (08:20 to 09:20) and the usage are final. The parent remains active and
# uncharged.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -F' ' -c "
        SELECT s.name, sum(amount_micros) FILTER (WHERE charge_source = 'subscription'), bool_and(finalized), bool_or(s.deleted_at IS NOT NULL)
          FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         GROUP BY s.name ORDER BY s.name" | tr '\n' ';')
      want='acme-web 250000 t t;'
      test "$got" = "$want" || { printf 'want %s\ngot  %s\n' "$want" "$got"; exit 1; }
