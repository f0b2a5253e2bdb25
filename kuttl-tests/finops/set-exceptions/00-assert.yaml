# The set waits for its Offering.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      has subscriptionset/paid Ready=False/OfferingNotReady
