# PriceBooks work without the Offering and Subscription CRDs.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      kubectl apply -f - <<Y
      apiVersion: apiextensions.crossplane.io/v1alpha1
      kind: ManagedResourceActivationPolicy
      metadata: {name: prices}
      spec: {activate: [pricebooks.finops.stakater.com]}
      Y
      kubectl wait --for=create crd/pricebooks.finops.stakater.com --timeout=240s
      kubectl wait --for=condition=Established crd/pricebooks.finops.stakater.com --timeout=240s
      kubectl create namespace prices
      kubectl apply -f - <<Y
      apiVersion: finops.stakater.com/v1alpha1
      kind: PriceBook
      metadata: {namespace: prices, name: tariff}
      spec: {currency: EUR, valuationMode: currency, rates: {cpuHour: "0.025"}}
      Y
