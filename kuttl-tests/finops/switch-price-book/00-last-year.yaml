# Switch PriceBooks by annotating the new one, then removing the old annotation.
# Published prices stay, new Offerings use the new rates, and the duplicate
# annotation is reported.
apiVersion: v1
kind: Namespace
metadata: {name: prices}
---
apiVersion: v1
kind: Namespace
metadata: {name: catalogue}
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: year-2030
  namespace: prices
  annotations: {finops.stakater.com/active: "true"}
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "0.030"
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: sold-2030, namespace: catalogue}
spec:
  pricing:
    resourcePricing: [{name: cpuHour}]
