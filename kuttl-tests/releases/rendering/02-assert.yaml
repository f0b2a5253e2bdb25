apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      uids=$(get rendertasks '{.items[*].metadata.uid}')
      for old in $(cat "$LOGS/uids"); do
        case "$uids" in *"$old"*) echo "RenderTask $old is not deleted yet"; exit 1 ;; esac
      done
      equal "$(cat "$LOGS/artifacts")" "$(get rendertasks '{.items[*].status.artifact.digest}')"
      shows release/portal Ready=True
      equal "$(cat "$LOGS/index")" "$(get target/edge '{.status.index.digest}')"
      runs edge acme/common-config acme/platform-service acme/postgresql:16.4.0 cert-manager/cert-manager:1.15.0 \
        globex/common-config globex/postgresql:16.4.0
