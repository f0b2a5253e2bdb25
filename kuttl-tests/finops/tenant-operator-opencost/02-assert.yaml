# Only the exact value Pricebook enables custom pricing. Other values are
# reported.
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
  - {apiVersion: finops.stakater.com/v1alpha1, kind: FinOpsProvider, name: default, ref: provider}
  - {apiVersion: dependencies.tenantoperator.stakater.com/v1alpha1, kind: OpenCost, namespace: opencost, name: opencost, ref: resource}
  - {apiVersion: apps/v1, kind: Deployment, namespace: opencost, name: opencost, ref: opencost}
assertAll:
  - celExpr: "provider.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'Synced' && c.message.contains('pricingModelSource'))"
  - celExpr: "resource.spec.opencost.cloudIntegrationSecret == 'hush-cloud-key' && resource.spec.opencost.cloudCost.enabled && resource.spec.opencost.cloudCost.refreshRateHours == 6 && resource.spec.opencost.prometheus.external && !has(resource.spec.opencost.customPricing)"
  - celExpr: "!has(resource.metadata.annotations) || !('finops.stakater.com/restart-pending' in resource.metadata.annotations)"
  - celExpr: "'finops.stakater.com/restartedAt' in opencost.spec.template.metadata.annotations && opencost.spec.template.metadata.annotations['finops.stakater.com/restartedAt'].startsWith('2031-03-03T')"
