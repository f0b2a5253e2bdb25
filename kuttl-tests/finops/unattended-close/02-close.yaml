apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"
      NAMESPACE=finops-operator-system
      at=2031-04-02T01:00:00Z
      "$HARNESS" time $at
      "$HARNESS" costjob $NAMESPACE/month-close $at
      conditions costjob/month-close MonthClosed=False/CloseBlocked
      has_lines "$(kubectl get events -n $NAMESPACE)" 'CloseBlocked .* cannot close 2031-03: ChargesNotFinal'

      "$HARNESS" costjob $NAMESPACE/charges-hourly $at
      "$HARNESS" costjob $NAMESPACE/month-close $at
      conditions costjob/month-close MonthClosed=True/NoMonthDue Delivered=False/DeliveryFailed
      has_lines "$(kubectl finops deliveries --database)" \
        'INV-000001 +acme +mail +billing@acme.example +delivered' '\(export\) .* failed .*create Secret "billing-bucket"'

      kubectl create secret generic billing-bucket -n $NAMESPACE \
        --from-literal=AWS_ACCESS_KEY_ID="$DELIVERY_USER" --from-literal=AWS_SECRET_ACCESS_KEY="$DELIVERY_PASSWORD"
      "$HARNESS" costjob $NAMESPACE/month-close $at
