# --pricebook-namespaces stops users in other namespaces from setting cluster
# prices. An excluded PriceBook is never elected, even if annotated, and reports
# why.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: ${HARNESS} controller -- --pricebook-namespaces=prices,finops-operator-system
---
apiVersion: v1
kind: Namespace
metadata: {name: prices}
---
apiVersion: v1
kind: Namespace
metadata: {name: tenant}
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: free-of-charge
  namespace: tenant
  annotations: {finops.stakater.com/active: "true"}
spec:
  currency: EUR
  valuationMode: currency
  rates: {cpuHour: "0"}
