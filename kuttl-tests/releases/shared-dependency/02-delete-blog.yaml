# Without blog, the upgrade of shop proceeds. The database of blog is removed with it.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      kubectl delete release/blog -n "$NAMESPACE"
