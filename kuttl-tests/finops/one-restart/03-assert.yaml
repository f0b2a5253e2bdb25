apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get pricebooks,finopsproviders -A -o yaml
  - type: command
    command: kubectl get events -A
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: prices, name: tariff, ref: b}
  - {apiVersion: v1, kind: ConfigMap, namespace: opencost, name: finops-operator-custom-pricing-configs, ref: document}
assertAll:
  - celExpr: "b.status.active && b.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'Activated')"
  - celExpr: "b.status.conditions.exists(c, c.type == 'Synced' && c.status == 'False' && c.message.contains('cannot restart OpenCost'))"
  - celExpr: "b.status.activePricing['CPU'] == '0.777'"
  - celExpr: "b.status.conditions.exists(c, c.type == 'Active' && c.message.contains('restart to load its prices is pending'))"
  - celExpr: "document.data['default.json'].contains('0.888') && 'finops.stakater.com/restart-pending' in document.metadata.annotations"
---
apiVersion: v1
kind: Event
metadata: {namespace: prices}
reason: OpenCostRestartFailed
type: Warning
involvedObject: {kind: PriceBook, name: tariff}
