# The Offering has no PriceBook yet, and allows only the namespace blue.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      for name in blue green; do kubectl create namespace $name; done
      kubectl label namespace blue green tier=paid
      kubectl apply -f "$EXAMPLES/quickstart/00-namespaces.yaml" -f - <<Y
      apiVersion: finops.stakater.com/v1alpha1
      kind: Offering
      metadata: {name: usage, namespace: catalogue, annotations: {finops.stakater.com/allowed-namespaces: blue}}
      spec: {pricing: {resourcePricing: [{name: cpuHour}]}}
      Y
      subscription_set paid '{matchLabels: {tier: paid}}' usage
