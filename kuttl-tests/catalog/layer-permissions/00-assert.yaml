apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -e
      . "$ASSERTIONS"
      # release USER VERSION
      release() {
        kubectl create --dry-run=server --as="$1" -n "$NAMESPACE" -f - <<END
      apiVersion: solar.opendefense.cloud/v1alpha1
      kind: Release
      metadata: {name: $2}
      spec: {componentVersionRef: {name: $2}}
      END
      }
      release developer shop
      release operator ingress
      rejected 'needs verb "use" on infrastructurecomponentversions' release developer ingress
