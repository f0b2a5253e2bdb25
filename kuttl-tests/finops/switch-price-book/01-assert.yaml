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
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: prices, name: year-2030, ref: old}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: prices, name: year-2031, ref: new}
  - {apiVersion: v1, kind: ConfigMap, namespace: opencost, name: finops-operator-custom-pricing-configs, ref: document}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Offering, namespace: catalogue, name: sold-2030, ref: sold}
assertAll:
  - celExpr: "new.status.active && new.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'Activated')"
  - celExpr: "!old.status.active && !has(old.status.activePricing) && old.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'Demoted' && c.message.startsWith('PriceBook prices/year-2031 is the active one: '))"
  - celExpr: "old.status.conditions.exists(c, c.message.contains('both are annotated as active, and it is newer'))"
  - celExpr: "document.data['default.json'].contains('Pricebook from: year-2031')"
  - celExpr: "new.status.activePricing['CPU'] == '0.031'"
  - celExpr: "sold.status.resolvedPricing.meters[0].unitPriceMicros == 30000"
  - celExpr: "sold.status.conditions.exists(c, c.type == 'PricingResolved' && c.status == 'True' && c.message.endsWith('(charges now use newer rates)'))"
---
apiVersion: v1
kind: Event
metadata: {namespace: prices}
reason: SeveralAnnotated
type: Warning
involvedObject: {kind: PriceBook, name: year-2031}
