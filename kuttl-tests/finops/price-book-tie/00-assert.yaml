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
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: tie-a, name: m, ref: m}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: tie-a, name: z, ref: z}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: tie-b, name: a, ref: other}
assertAll:
  - celExpr: "m.status.active && m.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'Activated')"
  - celExpr: "!z.status.active && !has(z.status.activePricing) && z.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'Demoted' && c.message.startsWith('PriceBook tie-a/m is the active one: '))"
  - celExpr: "!other.status.active && !has(other.status.activePricing) && other.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'Demoted' && c.message.startsWith('PriceBook tie-a/m is the active one: '))"
  - celExpr: "z.status.conditions.exists(c, c.message.endsWith('both are annotated as active and have the same creation time, and its name sorts first'))"
