# Equal input gives equal bytes: new RenderTasks have the old digests, and the index stays.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      get rendertasks '{.items[*].status.artifact.digest}' > "$LOGS/artifacts"
      get target/edge '{.status.index.digest}' > "$LOGS/index"
      get rendertasks '{.items[*].metadata.uid}' > "$LOGS/uids"
      # kubectl can wait forever for an object that is recreated under the same name.
      kubectl delete rendertasks --all -n "$NAMESPACE" --wait=false
