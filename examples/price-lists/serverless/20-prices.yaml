apiVersion: v1
kind: Namespace
metadata:
  name: catalogue
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: serverless
  namespace: finops-operator-system
spec:
  currency: EUR
  valuationMode: currency
  customRates:
    - {meter: vcpu-seconds, price: "0.00001"} # 1.00 per 100,000
    - {meter: gb-seconds, price: "0.000001"} # 0.10 per 100,000
---
# All of an account's namespaces share one free tier.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: serverless-containers
  namespace: catalogue
spec:
  pricing:
    customMeters:
      - name: vcpu-seconds
        monthly: {scope: Account, included: "200000"}
      - name: gb-seconds
        monthly: {scope: Account, included: "400000"}
