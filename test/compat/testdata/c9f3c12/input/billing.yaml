{apiVersion: v1, kind: Namespace, metadata: {name: offerings}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: acme, labels: {stakater.com/tenant: acme}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: acme-labs, labels: {stakater.com/tenant: acme}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: globex, labels: {stakater.com/tenant: globex}}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: tariff, namespace: finops-operator-system, annotations: {finops.stakater.com/active: "true"}}
spec:
  currency: EUR
  valuationMode: currency
  rates: {cpuHour: "0.031", ramGbHour: "0.0042", gpuHour: "1.80", pvGbHour: "0.00015", networkGiB: "0.02"}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: allocations-hourly, namespace: finops-operator-system}
spec:
  {type: ResourceCostCollection, interval: 1h, collectIdle: true}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: charges-hourly, namespace: finops-operator-system}
spec:
  {type: SubscriptionChargeCollection, interval: 1h}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: platform, namespace: offerings}
spec:
  pricing:
    shareIdle: true
    subscriptionFee: {period: "1", priceMicros: 400000, tickAlignment: HourBoundary}
    resourcePricing:
      - {name: cpuHour, margins: {factorMilli: 1150}}
      - {name: ramGbHour, margins: {absoluteMicros: 200}}
      - {name: gpuHour}
      - {name: pvGbHour}
      - {name: networkGb}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: reserved, namespace: offerings}
spec:
  pricing:
    shareIdle: true
    resourcePricing:
      - {name: cpuHour, basis: Max}
      - {name: ramGbHour, basis: Request}
      - {name: gpuHour, basis: Request}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: web, namespace: offerings}
spec:
  compatibility:
    requiredOfferings: [{name: platform, namespace: offerings}]
  pricing:
    subscriptionFee: {period: 1h, priceMicros: 250000, tickAlignment: ActivatedAt}
    resourcePricing: [{name: cpuHour}, {name: networkGb}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: support, namespace: offerings}
spec:
  pricing:
    subscriptionFee: {period: "1", priceMicros: 300000000, tickAlignment: MonthBoundary}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: acme-platform, namespace: acme, labels: {team: payments}}
spec:
  offeringRef: {name: platform, namespace: offerings}
  usageSources: [{namespace: payments}]
  budget: {amountMicros: 400000000, currency: EUR}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: acme-web, namespace: acme}
spec:
  offeringRef: {name: web, namespace: offerings}
  parent: {subscriptionRef: {name: acme-platform, namespace: acme}}
  usageSources: [{namespace: shop, resourceType: StatefulSet, name: app}, {namespace: shop, resourceType: Deployment, name: absent}]
---
# The recorder deletes this one after two hours.
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: acme-trial, namespace: acme}
spec:
  offeringRef: {name: web, namespace: offerings}
  parent: {subscriptionRef: {name: acme-platform, namespace: acme}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: labs-support, namespace: acme-labs}
spec:
  offeringRef: {name: support, namespace: offerings}
  parent: {subscriptionRef: {name: acme-platform, namespace: acme}}
  lifecycle: {onParentDeactivate: Orphan}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: training, namespace: globex}
spec:
  offeringRef: {name: reserved, namespace: offerings}
  usageSources: [{namespace: training}]
