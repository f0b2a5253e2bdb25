# The invalid query fails the run, but the others are collected. Then Prometheus goes
# down, and a restart tries every meter again.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=catalogue
      rejected not-a-selector "$HARNESS" costjob finops-operator-system/meters-hourly
      has_lines "$("$PSQL" "$DSN" -XAtq -c 'SELECT DISTINCT meter FROM custom_usage')" '^seats$' '^api-calls$'

      "$HARNESS" prometheus down
      "$HARNESS" controller
      kubectl patch custommeter empty --type=merge -p '{"spec":{"prometheus":{"query":"seats"}}}'
