# The credentials and examples/crossplane/install.yaml are a complete installation.
# Needs a node: make e2e-node SUITE=single-manifest.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      cd "$TEST_DIR/../../../examples/crossplane"
      kubectl delete -k access # Applied by the harness.
      sed -e "s#postgres://[^ ]*#\"$DSN\"#" -e "s#http://opencost.opencost:9003#$OPENCOST#" credentials.yaml | kubectl apply -f -
      # The controller's clock is three hours behind, so the collectors find whole hours to bill.
      sed -e "s#package: .*#package: $PACKAGE#" -e 's/^\( *- \)--leader-election/&\n\1--clock-offset=-3h/' install.yaml | kubectl apply -f -
      kubectl wait --for=condition=Healthy providers.pkg.crossplane.io/provider-finops --timeout=240s
