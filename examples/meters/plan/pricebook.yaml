# If you have a PriceBook, copy customRates into it instead of applying this one.
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: metered
  namespace: finops-operator-system
spec:
  currency: EUR
  valuationMode: currency
  # A rate without a class applies to all other classes.
  customRates:
    - {meter: cpu, price: "0.031"}
    - {meter: memory, price: "0.0042"}
    - {meter: gpu, class: NVIDIA-A100-SXM4-80GB, price: "2.90"}
    - {meter: gpu, class: NVIDIA-L4, price: "0.70"} # Other models are reported as unrated.
    - {meter: cpu-requests, class: spot, price: "0.011"}
    - {meter: cpu-requests, class: high-memory, price: "0.045"}
    - {meter: cpu-requests, price: "0.031"}
    - {meter: storage, class: ssd, price: "0.10", per: Month}
    - {meter: storage, price: "0.04", per: Month}
    - {meter: load-balancers, price: "18.00", per: Month}
    - {meter: cpu-quota, price: "15.00", per: Month}
    - {meter: api-calls, price: "0.0004"}
    - {meter: database-storage, price: "0.20", per: Month}
