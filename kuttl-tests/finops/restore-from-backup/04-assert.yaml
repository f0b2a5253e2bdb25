# The object reports the recorded deactivation.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/backup.sh"
      deactivated acme-web EndRecorded
