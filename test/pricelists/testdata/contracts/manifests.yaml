apiVersion: v1
kind: Namespace
metadata: {name: catalogue}
---
apiVersion: v1
kind: Namespace
metadata:
  name: mill
  labels: {finops.stakater.com/account: mill}
---
apiVersion: v1
kind: Namespace
metadata: {name: forge}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: disks}
spec:
  unit: GiB-Hours
  prometheus: {type: Gauge, query: 'max by (namespace) (disk_gib)'}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: seats}
spec:
  unit: Seat-Hours
  declared: {}
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: contracts, namespace: finops-operator-system}
spec:
  currency: EUR
  valuationMode: currency
  customRates:
    - {meter: disks, price: "0.10"}
    - {meter: seats, price: "720", per: Month}
  scheduled:
    - from: "2026-04-30T22:00:00Z"
      customRates: [{meter: disks, price: "0.20"}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: tiered, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: HourBoundary, period: 1h, priceMicros: 2500000}
    customMeters:
      - name: seats
      - name: disks
        monthly:
          included: "100"
          tiers:
            mode: Graduated
            steps: [{upTo: "100", factorMilli: 1000}, {factorMilli: 500}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata: {name: mill}
spec:
  namespaceSelector:
    matchLabels: {finops.stakater.com/account: mill}
  discounts: [{id: loyalty, percent: "10"}]
  minimum: {amount: "100", currency: EUR}
  credits: [{id: welcome, amount: "15", currency: EUR}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: plan, namespace: mill}
spec:
  offeringRef: {name: tiered, namespace: catalogue}
  usageSources: [{namespace: mill}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: plan, namespace: forge}
spec:
  offeringRef: {name: tiered, namespace: catalogue}
  usageSources: [{namespace: forge}]
  quantities: [{meter: seats, value: "3"}]
