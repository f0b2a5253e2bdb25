apiVersion: v1
kind: Namespace
metadata:
  name: catalogue
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: managed-services
  namespace: finops-operator-system
spec:
  currency: CHF
  valuationMode: currency
  rates: {cpuHour: "0"}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: managed-small
  namespace: catalogue
spec:
  pricing:
    subscriptionFee: {priceMicros: 4000000000, currency: CHF, period: 1mo, tickAlignment: MonthBoundary, proration: Exact}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: managed-large
  namespace: catalogue
spec:
  pricing:
    subscriptionFee: {priceMicros: 7500000000, currency: CHF, period: 1mo, tickAlignment: MonthBoundary, proration: Exact}
