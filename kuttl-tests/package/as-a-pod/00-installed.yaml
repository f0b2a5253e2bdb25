# Crossplane runs the package as a pod with only the ServiceAccount, RBAC and
# Secrets of examples/crossplane. Needs a node: make e2e-node SUITE=as-a-pod.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      cd "$TEST_DIR/../../../examples/crossplane"
      render_manifest() { sed -e "s#registry.example.org/.*:v0.1.0#$PACKAGE#" -e "s#postgres://[^ ]*#\"$DSN\"#" -e "s#http://opencost.opencost:9003#$OPENCOST#" "$@"; }
      render_manifest credentials.yaml | kubectl apply -f -
      kubectl apply -k access
      # Configure a pull Secret, although the test registry needs none.
      kubectl create secret docker-registry registry -n crossplane-system --docker-server=127.0.0.1:5000 --docker-username=someone --docker-password=something
      render_manifest runtime.yaml provider.yaml | sed -e 's/^apiVersion: pkg/---\n&/' -e 's/^  package: .*/&\n  packagePullSecrets: [{name: registry}]/' \
        -e "s/value: \"\[\]\"/value: '[{\"name\":\"registry\"}]'/" | kubectl apply -f -
      kubectl wait --for=condition=Healthy providers.pkg.crossplane.io/provider-finops --timeout=240s
      for kind in costjobs finopsproviders offerings pricebooks subscriptions; do
        kubectl wait --for=create crd/$kind.finops.stakater.com --timeout=240s
        kubectl wait --for=condition=Established crd/$kind.finops.stakater.com --timeout=240s
      done
