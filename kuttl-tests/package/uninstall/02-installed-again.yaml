apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      kubectl apply -f - <<Y
      apiVersion: pkg.crossplane.io/v1
      kind: Provider
      metadata: {name: provider-finops}
      spec: {package: "127.0.0.1:5000/provider-finops/provider-finops:v0.1.0"}
      Y
      kubectl wait --for=condition=Healthy providers.pkg.crossplane.io/provider-finops --timeout=240s
      for kind in costjobs pricebooks; do
        kubectl wait --for=create crd/$kind.finops.stakater.com --timeout=240s
        kubectl wait --for=condition=Established crd/$kind.finops.stakater.com --timeout=240s
      done
      cd "$TEST_DIR/../../../examples/quickstart"
      kubectl apply -f 20-pricebook.yaml -f 50-costjobs.yaml
      kubectl wait --for=jsonpath='{.status.deactivatedAt}' subscriptions.finops.stakater.com --all -A --timeout=240s
      "$HARNESS" next-hour
