# Each owes its closing tick. minPeriods still blocks the release of the twin.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eux
      got=$("$PSQL" "$DSN" -XAtq -F' ' -c "
        SELECT s.name, sum(amount_micros), bool_and(finalized), bool_or(s.deleted_at IS NOT NULL)
          FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         WHERE s.offering_name = 'daily'
         GROUP BY s.name ORDER BY s.name" | tr '\n' ';')
      test "$got" = 'forced 500000000 t t;paused 500000000 t t;twin 500000000 t f;'
