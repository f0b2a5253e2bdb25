apiVersion: v1
kind: Namespace
metadata:
  name: catalogue
---
# Prices are per million tokens. Other models are reported as unrated.
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: tokens
  namespace: finops-operator-system
spec:
  currency: USD
  valuationMode: currency
  customRates:
    - {meter: input-tokens, class: large, price: "2.50"}
    - {meter: cached-tokens, class: large, price: "1.25"}
    - {meter: output-tokens, class: large, price: "10.00"}
    - {meter: input-tokens, class: small, price: "0.15"}
    - {meter: cached-tokens, class: small, price: "0.075"}
    - {meter: output-tokens, class: small, price: "0.60"}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: inference
  namespace: catalogue
spec:
  pricing:
    customMeters:
      - name: input-tokens
      - name: cached-tokens
      - name: output-tokens
