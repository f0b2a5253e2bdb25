# Activating the remaining kinds starts their controllers and webhooks.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      kubectl apply -f - <<Y
      apiVersion: apiextensions.crossplane.io/v1alpha1
      kind: ManagedResourceActivationPolicy
      metadata: {name: everything}
      spec: {activate: ["*.finops.stakater.com"]}
      Y
      for kind in costjobs finopsproviders offerings subscriptions; do
        kubectl wait --for=create crd/$kind.finops.stakater.com --timeout=240s
        kubectl wait --for=condition=Established crd/$kind.finops.stakater.com --timeout=240s
      done
  - script: |
      # The webhooks reject requests until the controllers are set up.
      for i in $(seq 1000); do
        kubectl apply -f - <<Y && exit 0
      apiVersion: finops.stakater.com/v1alpha1
      kind: Offering
      metadata: {namespace: prices, name: small}
      spec: {pricing: {resourcePricing: [{name: cpuHour}]}}
      ---
      apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      metadata: {namespace: prices, name: blue}
      spec: {offeringRef: {namespace: prices, name: small}}
      Y
      done
      exit 1
