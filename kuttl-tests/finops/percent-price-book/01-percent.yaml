apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      kubectl get deployment opencost -n opencost -o jsonpath='{.spec.template.metadata.annotations}' > "$LOGS/restarted-before"
      kubectl create -f - <<EOF
      apiVersion: finops.stakater.com/v1alpha1
      kind: PriceBook
      metadata: {namespace: prices, name: weights, annotations: {finops.stakater.com/active: "true"}}
      spec: {currency: EUR, valuationMode: percent, rates: {cpuHour: "70"}}
      EOF
      # Wait for the election, or the Offering would permanently publish the old rate.
      kubectl wait pricebook/weights -n prices --for=condition=Active --timeout=240s
      kubectl create -f - <<EOF
      apiVersion: finops.stakater.com/v1alpha1
      kind: Offering
      metadata: {namespace: catalogue, name: by-use}
      spec: {pricing: {resourcePricing: [{name: cpuHour}]}}
      EOF
