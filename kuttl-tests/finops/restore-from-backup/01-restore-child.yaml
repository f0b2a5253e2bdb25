# The objects are lost at 10:00. At 12:40 the child is restored first, without status.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/backup.sh"
      collect 10
      web_fee_is 250000
      lose_all
      "$HARNESS" time 2031-03-03T12:40:00Z
      restore managed-web platform-standard acme-web
      unpause
