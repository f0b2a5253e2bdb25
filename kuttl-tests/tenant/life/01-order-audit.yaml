apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"; at shop
      # The audit add-on requires the backup add-on.
      order acme "{addOns: {audit: true}}"
    timeout: 60
