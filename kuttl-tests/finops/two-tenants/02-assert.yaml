# All four activations and both deactivations reach the database before the charge
# run.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/tenants.sh"
      NAMESPACE=acme
      awaiting_release acme-platform
      test "$("$PSQL" "$DSN" -XAtq -c "
        SELECT count(DISTINCT uid), count(DISTINCT uid) FILTER (WHERE deactivated_at IS NOT NULL)
          FROM subscriptions WHERE activated_at IS NOT NULL")" = '4|2'
