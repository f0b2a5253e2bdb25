# The controller has recorded the edit.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=acme
      has_lines "$("$PSQL" "$DSN" -XAtq -c "SELECT spec -> 'quantities' FROM subscriptions WHERE name = 'database'")" '"30"'
