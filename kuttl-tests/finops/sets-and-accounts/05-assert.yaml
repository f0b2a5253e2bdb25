# The successor starts when the first Subscription ends, although the controller is late.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      equal "times" "$(member blue paid '{.status.deactivatedAt}') $(member blue paid-2 '{.status.activatedAt}')" "2031-03-03T11:00:00Z 2031-03-03T11:00:00Z"
      has subscriptionset/paid Covered=True/NamespacesCovered
      has billingaccount/acme Ready=True/ SpecWarning=True/CreditGrantedAgain
      equal "identity" "$(field billingaccount/acme '{.status.recordedUID}')" "$(field billingaccount/acme '{.metadata.uid}')"
