apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      kubectl patch subscription shop -n warnings --type=merge -p '{"spec":{"usageSources":[{"namespace":"shop"}]}}' 2>&1 |
        grep 'Warning: UsageSourcesChanged'
      kubectl patch pricebook tariff -n warnings --type=merge -p '{"spec":{"currency":"JPY","rates":{"pvGbHour":"0.008","networkGiB":"0"}}}' 2>&1 |
        grep 'Warning: CurrencyChanged'
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: next
  namespace: warnings
  annotations: {finops.stakater.com/active: "True"}
spec: {currency: JPY, valuationMode: currency, rates: {}}
