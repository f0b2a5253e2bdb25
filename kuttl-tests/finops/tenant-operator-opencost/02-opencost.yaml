apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      kubectl create -f - <<EOF
      apiVersion: dependencies.tenantoperator.stakater.com/v1alpha1
      kind: OpenCost
      metadata: {namespace: opencost, name: opencost}
      spec: {opencost: {prometheus: {external: true}, cloudCost: {refreshRateHours: 6}}}
      EOF
      # Change the spec to trigger a reconcile before the next poll.
      kubectl patch finopsprovider default --type=merge -p '{"spec":{"awsoptions":{"pricingModelSource":"pricebook"}}}'
