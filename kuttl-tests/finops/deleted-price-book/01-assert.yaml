# Without annotations the newest wins, and the name breaks ties.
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
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: prices, name: plain, ref: b}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: prices, name: asked-for, ref: c}
  - {apiVersion: v1, kind: ConfigMap, namespace: opencost, name: finops-operator-custom-pricing-configs, ref: document}
assertAll:
  - celExpr: "b.status.active != c.status.active"
  - celExpr: "(c.status.active ? c : b).metadata.creationTimestamp >= (c.status.active ? b : c).metadata.creationTimestamp"
  - celExpr: "document.data['default.json'].contains(c.status.active ? 'Pricebook from: asked-for' : 'Pricebook from: plain')"
