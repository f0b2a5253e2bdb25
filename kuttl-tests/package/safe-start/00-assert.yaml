apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: tail -n 40 ${LOGS}/controller.log
commands:
  - script: |
      set -e
      states=$(kubectl get managedresourcedefinitions -o 'jsonpath={range .items[*]}{.spec.names.kind}={.spec.state} {end}')
      [ "$states" = "BillingAccount=Inactive CostJob=Inactive CustomMeter=Inactive FinOpsProvider=Inactive Offering=Inactive PriceBook=Inactive SharedCost=Inactive Subscription=Inactive SubscriptionSet=Inactive " ]
      if kubectl get crd -o name | grep finops; then exit 1; fi
      [ $(grep -c "a kind is not served yet" "$LOGS/controller.log") = 5 ]
      grep -q "Starting workers.*crd-gate" "$LOGS/controller.log"
      grep -q "Serving webhook server" "$LOGS/controller.log"
