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
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: prices, name: tariff-a, ref: a}
  - {apiVersion: v1, kind: ConfigMap, namespace: opencost, name: finops-operator-custom-pricing-configs, ref: document}
  - {apiVersion: apps/v1, kind: Deployment, namespace: opencost, name: opencost, ref: opencost}
assertAll:
  - celExpr: "a.status.active && a.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'Activated')"
  - celExpr: "a.status.ready == 'True' && a.status.observedGeneration == a.metadata.generation"
  - celExpr: "a.status.activePricing['CPU'] == '0.025' && size(a.status.activePricing) == 12"
  - celExpr: "'finops.stakater.com/restartedAt' in opencost.spec.template.metadata.annotations && opencost.spec.template.metadata.annotations['finops.stakater.com/restartedAt'].startsWith('2031-03-03T')"
  - celExpr: "!has(document.metadata.annotations) || !('finops.stakater.com/restart-pending' in document.metadata.annotations)"
---
# Rates are copied verbatim as strings, unset rates are "0", and the network rate
# fills three keys.
apiVersion: v1
kind: ConfigMap
metadata:
  name: finops-operator-custom-pricing-configs
  namespace: opencost
data:
  default.json: |
    {
      "CPU": "0.025",
      "GPU": "0",
      "RAM": "0.0035",
      "customPricesEnabled": "true",
      "description": "Pricebook from: tariff-a",
      "internetNetworkEgress": "0.10",
      "provider": "custom",
      "regionNetworkEgress": "0.10",
      "spotCPU": "0",
      "spotRAM": "0",
      "storage": "0",
      "zoneNetworkEgress": "0.10"
    }
