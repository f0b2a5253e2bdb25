# A new Release needs an older operator, and an upgrade needs a newer one. Priority does
# not count against what is deployed. solarctl predicts the first conflict.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      get target/edge '{.status.index.digest}' > "$LOGS/index"
      release legacy legacy:1.0.0 'targetNamespace: c, priority: 100'
      kubectl get release/legacy -n "$NAMESPACE" -o yaml | rejected ClusterWideConflict solarctl plan target edge --add - -n "$NAMESPACE"
      deploy legacy legacy:1.0.0 'targetNamespace: c, priority: 100'

      deliver operator:2.0.0
      deliver shop:2.0.0 cluster/operator:^2.0.0 db:^1.0.0
      scan second
      release shop shop:2.0.0 'targetNamespace: a, priority: 100'
