# One set bills 200 existing namespaces and every new one. The Offering is that of the chart,
# and the PriceBook lacks most of its rates.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      for n in $(seq 200); do
        printf -- '---\n{apiVersion: v1, kind: Namespace, metadata: {name: team-%s, labels: {tier: paid}}}\n' $n
      done | kubectl create -f - >/dev/null
      kubectl apply -f "$EXAMPLES/quickstart/00-namespaces.yaml" -f - <<Y
      apiVersion: finops.stakater.com/v1alpha1
      kind: Offering
      metadata: {name: usage, namespace: catalogue, annotations: {finops.stakater.com/optional-rates: "true"}}
      spec: {pricing: {resourcePricing: [{name: cpuHour}, {name: ramGbHour}, {name: gpuHour}, {name: pvGbHour}, {name: networkGb}]}}
      ---
      apiVersion: finops.stakater.com/v1alpha1
      kind: PriceBook
      metadata: {name: tariff, namespace: finops-operator-system}
      spec: {currency: EUR, valuationMode: currency, rates: {cpuHour: "0.031"}}
      Y
      kubectl apply -f "$EXAMPLES/quickstart/50-costjobs.yaml"
      subscription_set paid '{matchLabels: {tier: paid}}' usage
