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
  - {apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, namespace: warnings, name: next, ref: next}
assertAll:
  - celExpr: "!b.status.conditions.exists(c, c.type == 'SpecWarning')"
  - celExpr: "!o.status.conditions.exists(c, c.type == 'SpecWarning')"
  - celExpr: "!s.status.conditions.exists(c, c.type == 'SpecWarning')"
  - celExpr: "next.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.message.contains('\"True\" is ignored'))"
---
apiVersion: v1
kind: Event
metadata: {namespace: warnings}
reason: CurrencyChanged
type: Warning
involvedObject: {kind: PriceBook, name: tariff}
---
apiVersion: v1
kind: Event
metadata: {namespace: warnings}
reason: LargeRateChange
type: Warning
involvedObject: {kind: PriceBook, name: tariff}
---
apiVersion: v1
kind: Event
metadata: {namespace: warnings}
reason: UsageSourcesChanged
type: Warning
involvedObject: {kind: Subscription, name: shop}
