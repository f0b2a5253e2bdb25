apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . ./tenants.sh
      kubectl patch subscriptions.finops.stakater.com acme-platform -n acme --type=merge \
        -p '{"spec": {"budget": {"amountMicros": 900000000, "currency": "EUR"}}}'
      charge_at 2031-03-03T10:00:00Z
      # The first fee of globex-shop exceeds its budget. It would exceed that of its parent
      # too, but it is in another namespace.
      NAMESPACE=globex expect globex-shop "BudgetExceeded=True/ActualExceeded;"
      NAMESPACE=acme expect acme-platform "BudgetExceeded=False/WithinBudget;"
      prints ActualExceeded kubectl get events -n globex --field-selector=type=Warning
      # Close with only the plugin's clock after March, which saves collecting the month.
      kubectl finops close --database --period 2031-03 --allow HoursMissing,ChargesNotFinal --clock-offset=100000h
