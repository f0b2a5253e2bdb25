# Resource rates. The annotation makes this the cluster's active PriceBook, whose
# rates are also sent to OpenCost.
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: tariff-2026
  namespace: finops-operator-system
  annotations:
    finops.stakater.com/active: "true"
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "0.031"
    ramGbHour: "0.0042"
    pvGbHour: "0.00015"
    gpuHour: "1.80"
    networkGiB: "0.02"
