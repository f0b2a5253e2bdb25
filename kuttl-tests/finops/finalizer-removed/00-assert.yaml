apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eux
      test "$("$PSQL" "$DSN" -XAtq -c "
        SELECT count(DISTINCT uid) FROM subscriptions WHERE offering_name = 'daily' AND activated_at IS NOT NULL")" = 3
