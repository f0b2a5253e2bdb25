# The controller restarts in the middle of the restore.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/backup.sh"
      "$HARNESS" controller
      restore acme-platform
      unpause
