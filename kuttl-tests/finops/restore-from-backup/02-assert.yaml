# The family is complete.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/backup.sh"
      ready acme-platform
      ready acme-web
