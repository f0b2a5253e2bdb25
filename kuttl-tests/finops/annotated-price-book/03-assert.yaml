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
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: prices, name: labelled, ref: labelled}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: prices, name: number, ref: number}
assertAll:
  - celExpr: "labelled.status.active && labelled.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'Activated')"
  - celExpr: "!has(labelled.metadata.annotations) || !('finops.stakater.com/active' in labelled.metadata.annotations)"
  - celExpr: "number.status.conditions.exists(c, c.type == 'Active' && c.message == 'PriceBook prices/labelled is the active one: it is already active, and no PriceBook is annotated as active; annotation finops.stakater.com/active: \"1\" is ignored: the value must be exactly \"true\"')"
