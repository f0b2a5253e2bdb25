apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/tenants.sh"
      NAMESPACE=beta
      ready platform-standard
      ready managed-web
      NAMESPACE=acme
      awaiting_release acme-web
      rejected 'metadata.finalizers must keep' try_patch acme acme-web 'metadata: {finalizers: []}'
