apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eux
      test "$("$PSQL" "$DSN" -XAtq -c "
        SELECT string_agg(DISTINCT name, ' ' ORDER BY name) FROM subscriptions WHERE deactivated_at IS NOT NULL")" = 'forced twin'
