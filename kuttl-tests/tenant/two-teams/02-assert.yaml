apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"
      use_namespace shop
      ready acme-business
      awaiting_release acme-standard
      use_namespace blog
      awaiting_release beta-standard
