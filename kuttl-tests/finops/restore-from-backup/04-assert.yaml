# The object reports the recorded deactivation.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$STORY/backup.sh"
      ended acme-web EndRecorded
