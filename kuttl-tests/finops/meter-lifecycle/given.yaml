apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: tariff, namespace: finops-operator-system}
spec:
  currency: EUR
  valuationMode: currency
  customRates:
    - {meter: seats, price: "0.01"}
    - {meter: api-calls, price: "0.0004", per: Month}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: seats, namespace: catalogue}
spec:
  pricing:
    customMeters:
      - name: seats
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: api-calls, namespace: catalogue}
spec:
  pricing:
    customMeters:
      - name: api-calls
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: licenses, namespace: catalogue}
spec:
  pricing:
    customMeters:
      - name: licenses
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: team, namespace: catalogue}
spec:
  offeringRef: {name: seats, namespace: catalogue}
