apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . ./tenants.sh
      NAMESPACE=globex awaiting_release globex-shop
