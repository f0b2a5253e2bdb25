apiVersion: v1
kind: Namespace
metadata:
  name: catalogue
---
# Prices are per hour: 60 times those per minute, which are in the comments.
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: shared-platform
  namespace: finops-operator-system
spec:
  currency: CHF
  valuationMode: currency
  customRates:
    - {meter: billed-memory, price: "0.000074592"} # 0.0000012432
    - {meter: volumes, class: ssd, price: "0.00054"} # 0.000009
    - {meter: volumes, class: shared, price: "0.00426"} # 0.000071
    - {meter: load-balancers, price: "0.02777778"} # 0.000462963
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: shared-platform
  namespace: catalogue
spec:
  pricing:
    customMeters:
      - name: billed-memory
      - name: volumes
      - name: load-balancers
