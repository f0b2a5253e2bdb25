# A PriceBook makes the Offering ready.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      kubectl apply -f - <<Y
      apiVersion: finops.stakater.com/v1alpha1
      kind: PriceBook
      metadata: {name: tariff, namespace: finops-operator-system}
      spec: {currency: EUR, valuationMode: currency, rates: {cpuHour: "0.031"}}
      Y
