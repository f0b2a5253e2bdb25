apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: allocations-hourly, namespace: finops-operator-system}
spec: {type: ResourceCostCollection, interval: 1h, collectIdle: true}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: charges-hourly, namespace: finops-operator-system}
spec: {type: SubscriptionChargeCollection, interval: 1h}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: request, namespace: catalogue}
spec:
  pricing:
    shareIdle: false # An explicit false must survive the controller's updates.
    resourcePricing:
      - {name: cpuHour, basis: Request}
      - {name: ramGbHour, basis: Request}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: max, namespace: catalogue}
spec:
  pricing:
    resourcePricing:
      - {name: cpuHour, basis: Max}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: gpu, namespace: catalogue}
spec:
  pricing:
    resourcePricing:
      - {name: gpuHour, basis: Request}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: shared, namespace: catalogue}
spec:
  pricing:
    shareIdle: true
    resourcePricing:
      - {name: cpuHour, basis: Max, margins: {factorMilli: 2000}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: request, namespace: acme}
spec:
  offeringRef: {name: request, namespace: catalogue}
  usageSources:
    - {resourceType: Deployment, name: web, namespace: shop}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: max, namespace: acme}
spec:
  offeringRef: {name: max, namespace: catalogue}
  usageSources:
    - {resourceType: Deployment, name: web, namespace: shop}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: gpu, namespace: acme}
spec:
  offeringRef: {name: gpu, namespace: catalogue}
  usageSources:
    - {namespace: ml}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: etl, namespace: acme}
spec:
  offeringRef: {name: shared, namespace: catalogue}
  usageSources:
    - {resourceType: CronJob, name: etl, namespace: batch}
