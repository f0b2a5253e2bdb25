apiVersion: v1
kind: Namespace
metadata:
  name: catalogue
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: on-premises
  namespace: finops-operator-system
spec:
  currency: USD
  valuationMode: currency
  customRates:
    - {meter: cpu-requests, price: "0.2"}
    - {meter: memory-requests, price: "0.05"}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: on-premises
  namespace: catalogue
spec:
  pricing:
    customMeters:
      - name: cpu-requests
      - name: memory-requests
