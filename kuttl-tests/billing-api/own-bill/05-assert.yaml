apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . ./tenants.sh
      prints '"total": {}' as carol bill -n globex -o json
      prints "No statements." as carol statements -n globex
      rejected "not found" as carol explain globex/globex-shop 2031-03
      test "$(as carol export -n globex --period 2031-03 | wc -l)" = 1 # The header.
      rejected forbidden as bob bill -n globex
      kubectl finops bill -A --by namespace -o csv | diff "$LOGS/before.csv" -
