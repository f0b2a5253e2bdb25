apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get pricebooks -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: tenant, name: free-of-charge, ref: tenant}
assertAll:
  - celExpr: "!tenant.status.active && tenant.status.ready == 'True'"
  - celExpr: "tenant.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.message.startsWith('no PriceBook is the active one: PriceBooks in this namespace are excluded from the election'))"
commands:
  # OpenCost must not receive the excluded PriceBook's rates.
  - script: |
      document=$(kubectl get configmap finops-operator-custom-pricing-configs -n opencost --ignore-not-found -o jsonpath='{.data}')
      case $document in *free-of-charge*) echo "OpenCost has $document"; exit 1 ;; esac
