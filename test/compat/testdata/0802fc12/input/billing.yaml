{apiVersion: v1, kind: Namespace, metadata: {name: offerings}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: acme, labels: {stakater.com/tenant: acme, plan: services}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: acme-labs, labels: {stakater.com/tenant: acme, plan: services}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: globex, labels: {stakater.com/tenant: globex}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: initech, labels: {stakater.com/tenant: initech, plan: services}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: startup, labels: {plan: services}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: hooli}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: tariff, namespace: finops-operator-system, annotations: {finops.stakater.com/active: "true"}}
spec:
  currency: EUR
  valuationMode: currency
  rates: {cpuHour: "0.031", ramGbHour: "0.0042", gpuHour: "1.80", pvGbHour: "0.00015", networkGiB: "0.02"}
  customRates:
    - {meter: storage, class: ssd, price: "9.10", per: Month}
    - {meter: storage, class: hdd, price: "0.004"}
    - {meter: api-calls, price: "0.0004"}
    - {meter: seats, price: "7.00", per: Month}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: allocations-hourly, namespace: finops-operator-system}
spec:
  {type: ResourceCostCollection, interval: 1h, collectIdle: true}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: meters-hourly, namespace: finops-operator-system}
spec:
  {type: CustomMeterCollection, interval: 1h}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: charges-hourly, namespace: finops-operator-system}
spec:
  {type: SubscriptionChargeCollection, interval: 1h}
---
{apiVersion: v1, kind: Secret, metadata: {name: bucket, namespace: finops-operator-system}, stringData: {AWS_ACCESS_KEY_ID: test, AWS_SECRET_ACCESS_KEY: test}}
---
# The recorder fills in the addresses of its stubs.
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: month-close, namespace: finops-operator-system}
spec:
  type: MonthClose
  interval: 1h
  monthClose:
    issuer: {name: Platform}
    firstMonth: 2026-12
    grace: 0s
    delivery:
      s3: {endpoint: "$S3_URL", allowHTTP: true, region: test, bucket: billing, credentialsSecret: bucket}
      mail: {host: 127.0.0.1, port: $SMTP_PORT, tls: None, from: billing@platform.example, fallbackTo: [finance@platform.example]}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: storage}
spec:
  displayName: Storage
  unit: GiB-Hours
  prometheus: {type: Gauge, query: volume_gib, classLabel: class}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: api-calls}
spec:
  displayName: API calls
  unit: Requests
  prometheus: {type: Counter, query: requests_total}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: seats}
spec:
  {displayName: Seats, unit: Seat-Hours, declared: {}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: platform, namespace: offerings}
spec:
  pricing:
    shareIdle: true
    subscriptionFee: {period: "1", priceMicros: 400000, tickAlignment: DayBoundary}
    resourcePricing:
      - {name: cpuHour, margins: {factorMilli: 1150}, monthly: {roundUpTo: "1", included: "2"}}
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
      - {name: gpuHour, basis: Request}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: web, namespace: offerings}
spec:
  compatibility:
    requiredOfferings: [{name: platform, namespace: offerings}]
  pricing:
    subscriptionFee: {period: 168h, priceMicros: 2500000, tickAlignment: ActivatedAt, proration: Exact}
    resourcePricing: [{name: cpuHour}]
    customMeters: [{name: seats}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: support, namespace: offerings}
spec:
  pricing:
    subscriptionFee: {period: "1", priceMicros: 30000000, tickAlignment: MonthBoundary}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: support-usd, namespace: offerings}
spec:
  pricing:
    subscriptionFee: {period: "1", priceMicros: 35000000, tickAlignment: MonthBoundary, currency: USD}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: services, namespace: offerings}
spec:
  pricing:
    customMeters:
      - name: storage
        monthly:
          scope: Account
          included: "20"
          tiers: {mode: Graduated, steps: [{upTo: "150", factorMilli: 1000}, {factorMilli: 600}]}
      - name: api-calls
        margins: {factorMilli: 1100}
        monthly:
          roundUpTo: "1000"
          tiers: {mode: Volume, steps: [{upTo: "5000", factorMilli: 1000}, {factorMilli: 750}]}
---
apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata: {name: acme}
spec:
  namespaceSelector: {matchLabels: {stakater.com/tenant: acme}}
  billTo: {name: Acme GmbH, address: [Hauptstrasse 1, 10115 Berlin], reference: PO-4711, email: [billing@acme.example]}
  discounts:
    - {id: contract, percent: "10"}
    - {id: compute, percent: "25", meters: [cpuHour, storage], from: 2027-01}
  credits:
    - {id: launch, amount: "20.00", currency: EUR, meters: [gpuHour], until: 2026-12}
    - {id: starter, amount: "40.00", currency: EUR, meters: [gpuHour, cpuHour]}
  budget: {amount: "50.00", currency: EUR, thresholds: [80, 100]}
---
apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata: {name: globex}
spec:
  namespaceSelector: {matchLabels: {stakater.com/tenant: globex}}
  billTo: {name: Globex Ltd}
  discounts: [{id: gpu, percent: "5", meters: [gpuHour]}]
  minimum: {amount: "30.00", currency: EUR, from: 2026-12}
  credits: [{id: prepayment, amount: "45.00", currency: EUR}]
---
# It has no namespace, and owes only its minimum.
apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata: {name: umbrella}
spec:
  namespaceSelector: {matchLabels: {stakater.com/tenant: umbrella}}
  minimum: {amount: "10.00", currency: EUR, from: 2027-01}
---
apiVersion: finops.stakater.com/v1alpha1
kind: SubscriptionSet
metadata: {name: services}
spec:
  namespaceSelector: {matchLabels: {plan: services}}
  template:
    metadata: {labels: {team: shared}}
    spec:
      offeringRef: {name: services, namespace: offerings}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: acme-platform, namespace: acme, labels: {team: payments}}
spec:
  offeringRef: {name: platform, namespace: offerings}
  usageSources: [{namespace: payments}]
  budget: {amountMicros: 40000000, currency: EUR}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: acme-web, namespace: acme}
spec:
  offeringRef: {name: web, namespace: offerings}
  parent: {subscriptionRef: {name: acme-platform, namespace: acme}}
  usageSources: [{namespace: shop, resourceType: StatefulSet, name: app}]
---
# The recorder deletes this one on January 2.
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: acme-trial, namespace: acme}
spec:
  offeringRef: {name: web, namespace: offerings}
  parent: {subscriptionRef: {name: acme-platform, namespace: acme}}
  quantities: [{meter: seats, value: "3"}]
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
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: support, namespace: hooli}
spec:
  offeringRef: {name: support-usd, namespace: offerings}
