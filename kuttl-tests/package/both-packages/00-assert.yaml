apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -e
      . "$ASSERTIONS"
      kubectl wait --for=condition=Healthy providers.pkg.crossplane.io provider-finops provider-solar --timeout=5s
      kubectl get solar -n "$NAMESPACE"
      kubectl wait --for=condition=Ready releases.solar.opendefense.cloud/shop -n "$NAMESPACE" --timeout=5s
      ready shop
