# acme cancels at 11:50. Its installation leaves the index, and the shared dependency stays.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/portal.sh"
      "$HARNESS" time 2031-03-03T11:50:00Z
      tenant acme get portals/portal '{.status.subscription.name}' > "$LOGS/cancelled"
      guide Cancel
