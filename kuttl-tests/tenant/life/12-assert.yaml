apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../tenant.sh"
      set -e
      at shop
      is plan platform-business "$(tenant acme '{.status.plan.offering}')"
      composed acme acme-business acme-business-backup
      ready acme
