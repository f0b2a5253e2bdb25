apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get pricebooks -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: tenant, name: free-of-charge, ref: tenant}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: prices, name: tariff, ref: tariff}
  - {apiVersion: v1, kind: ConfigMap, namespace: opencost, name: finops-operator-custom-pricing-configs, ref: document}
assertAll:
  - celExpr: "tariff.status.active && tariff.status.activePricing['CPU'] == '0.031'"
  - celExpr: "document.data['default.json'].contains('Pricebook from: tariff')"
  - celExpr: "!tenant.status.active && tenant.status.conditions.exists(c, c.type == 'Active' && c.message.startsWith('PriceBook prices/tariff is the active one: PriceBooks in this namespace are excluded'))"
