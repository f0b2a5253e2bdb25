# All objects become ready regardless of apply order.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: FinOpsProvider, name: default, ref: provider}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: finops-operator-system, name: tariff-2026, ref: book}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Offering, namespace: catalogue, name: managed-web, ref: offering}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: acme-platform, ref: parent}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: acme-web, ref: child}
assertAll:
  - celExpr: "provider.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'Synced')"
  - celExpr: "book.status.active && book.status.activePricing['CPU'] == '0.031'"
  - celExpr: "offering.status.conditions.exists(c, c.type == 'PricingResolved' && c.status == 'True')"
  # 0.031 plus 15%, and 0.0042 plus 0.0002.
  - celExpr: "offering.status.resolvedPricing.meters.exists(m, m.name == 'cpuHour' && m.unitPriceMicros == 35650)"
  - celExpr: "offering.status.resolvedPricing.meters.exists(m, m.name == 'ramGbHour' && m.unitPriceMicros == 4400)"
  - celExpr: "parent.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "child.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "child.status.activatedAt.startsWith('2031-03-03T08:2')"
  # The root's UID identifies the family.
  - celExpr: "parent.status.compatibilityRoot == parent.metadata.uid"
  - celExpr: "child.status.compatibilityRoot == parent.metadata.uid"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: finops-operator-custom-pricing-configs
  namespace: opencost
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: allocations-hourly-cronjob
  namespace: finops-operator-system
  labels:
    app.kubernetes.io/managed-by: finops-operator
spec:
  schedule: 0 * * * *
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: charges-hourly-cronjob
  namespace: finops-operator-system
spec:
  schedule: 0 * * * *
