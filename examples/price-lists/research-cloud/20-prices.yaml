apiVersion: v1
kind: Namespace
metadata:
  name: catalogue
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: research-cloud
  namespace: finops-operator-system
spec:
  currency: USD
  valuationMode: currency
  customRates:
    - {meter: cpu-units, price: "0.013"}
    - {meter: gpu-units, class: A100, price: "1.803"}
    - {meter: gpu-units, class: H100, price: "4.00"}
    - {meter: storage-quota, price: "0.009"}
---
# Unit-hours are rounded up once a month, per project and type of unit.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: research-project
  namespace: catalogue
spec:
  pricing:
    customMeters:
      - name: cpu-units
        monthly: {roundUpTo: "1"}
      - name: gpu-units
        monthly: {roundUpTo: "1"}
      - name: storage-quota
