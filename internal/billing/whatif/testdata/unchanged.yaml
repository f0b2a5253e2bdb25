# The prices at which the database of billingtest.Released was charged.
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: tariff
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "0.031"
    ramGbHour: "0.0042"
    pvGbHour: "0.00015"
    networkGiB: "0.02"
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: managed-web
  namespace: catalogue
spec:
  pricing:
    subscriptionFee: {period: 1h, tickAlignment: ActivatedAt, priceMicros: 250000}
    resourcePricing:
      - {name: cpuHour, margins: {factorMilli: 1150}}
      - {name: ramGbHour, margins: {absoluteMicros: 200}}
      - {name: networkGb}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: support-monthly
  namespace: catalogue
spec:
  pricing:
    subscriptionFee: {period: "1", tickAlignment: MonthBoundary, priceMicros: 300000000}
