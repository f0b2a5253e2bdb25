# The gap is billed. The second restore includes the status, and a charge run sees the
# objects before the controller does.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/backup.sh"
      collect 13
      web_fee_is 1000000
      lose_all
      restore acme-web acme-platform managed-web platform-standard
      restore_status acme-web acme-platform
      collect 15
      web_fee_is 1500000
      unpause
