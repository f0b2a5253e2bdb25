# The uninstall steps of docs/catalog/install.md leave nothing behind, and
# provider-finops stays healthy.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      for kind in profiles releasebindings releases targets rendertasks registrybindings registries componentversions components; do
        kubectl delete "$kind.solar.opendefense.cloud" --all --all-namespaces
      done
      kubectl delete -k "$EXAMPLES/crossplane/catalog"
