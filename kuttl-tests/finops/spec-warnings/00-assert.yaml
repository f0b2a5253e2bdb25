apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get pricebooks,offerings,subscriptions -n warnings -o yaml
  - type: command
    command: kubectl get events -n warnings
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: warnings, name: tariff, ref: b}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Offering, namespace: warnings, name: storage, ref: o}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: warnings, name: shop, ref: s}
assertAll:
  - celExpr: "b.status.ready == 'True' && b.status.conditions.exists(c, c.type == 'SpecWarning' && c.reason == 'RateRoundedToZero')"
  - celExpr: "o.status.ready == 'True' && o.status.conditions.exists(c, c.type == 'SpecWarning' && c.reason == 'MarginLostToRounding')"
  - celExpr: "s.status.ready == 'True' && s.status.conditions.exists(c, c.type == 'SpecWarning' && c.reason == 'InvalidUsageSource')"
---
apiVersion: v1
kind: Event
metadata: {namespace: warnings}
reason: RateRoundedToZero
type: Warning
involvedObject: {kind: PriceBook, name: tariff}
---
apiVersion: v1
kind: Event
metadata: {namespace: warnings}
reason: MarginLostToRounding
type: Warning
involvedObject: {kind: Offering, name: storage}
---
apiVersion: v1
kind: Event
metadata: {namespace: warnings}
reason: InvalidUsageSource
type: Warning
involvedObject: {kind: Subscription, name: shop}
