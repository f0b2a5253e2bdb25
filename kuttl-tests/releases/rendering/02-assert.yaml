apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      equal "$(cat "$LOGS/artifacts")" "$(get rendertasks '{.items[*].status.artifact.digest}')"
      shows release/portal Ready=True
      equal "$(cat "$LOGS/index")" "$(get target/edge '{.status.index.digest}')"
      runs edge acme/common-config acme/platform-service acme/postgresql:16.4.0 cert-manager/cert-manager:1.15.0 \
        globex/common-config globex/postgresql:16.4.0
