# The name globex goes to another tenant, carol.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . ./tenants.sh
      charge_at 2031-03-03T12:00:00Z
      kubectl finops bill -A --by namespace -o csv > "$LOGS/before.csv"
      grep globex "$LOGS/before.csv"
      kubectl delete namespace globex
      onboard globex carol
