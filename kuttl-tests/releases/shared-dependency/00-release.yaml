# A Target has one version of a cluster-wide dependency, and one of any other per
# namespace. No Release changes what another one has deployed against its requirements.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      deliver operator:1.14.9
      deliver operator:1.15.0
      deliver db:1.0.0
      deliver db:2.0.0
      deliver shop:1.0.0 cluster/operator:^1.15.0 db:^1.0.0
      deliver blog:1.0.0 cluster/operator:~1.15.0 db:^2.0.0
      deliver legacy:1.0.0 cluster/operator:~1.14.0
      scan first
      target edge
      deploy shop shop:1.0.0 'targetNamespace: a'
      deploy blog blog:1.0.0 'targetNamespace: b'
