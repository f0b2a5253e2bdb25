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
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: prices, name: current, ref: current}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: prices, name: labelled, ref: labelled}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: prices, name: capitalized, ref: capitalized}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: prices, name: number, ref: number}
assertAll:
  - celExpr: "current.status.active && current.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'Activated')"
  - celExpr: "!labelled.status.active && !has(labelled.status.activePricing) && labelled.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'Demoted' && c.message.startsWith('PriceBook prices/current is the active one: '))"
  - celExpr: "!capitalized.status.active && !has(capitalized.status.activePricing) && capitalized.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'Demoted' && c.message.startsWith('PriceBook prices/current is the active one: '))"
  - celExpr: "!number.status.active && !has(number.status.activePricing) && number.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'Demoted' && c.message.startsWith('PriceBook prices/current is the active one: '))"
