# The Offering changes at the end of the fee period. A draw that overtook an edit is reported.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      NAMESPACE=green deactivated paid MarkedForDeletion
      equal "dates" "$(member blue paid '{.spec.endsAt}') $(member blue paid-2 '{.spec.startsAt}')" "2031-03-03T11:00:00Z 2031-03-03T11:00:00Z"
      has billingaccount/acme Ready=False/CreditBelowDrawn
