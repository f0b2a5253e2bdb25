# Accounts that overlap stay ready.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      NAMESPACE=acme ready acme-platform
      has subscriptionset/paid Ready=False/OfferingNotFound Covered=False/SubscriptionsPending
      has billingaccount/acme Ready=True/ 'NamespaceConflict=True/SelectedByOtherAccount namespace blue is also selected by BillingAccount other'
      has billingaccount/other Ready=True/ 'namespace blue is also selected by BillingAccount acme' SpecWarning=True/TermMeterNotFound
      equal "open accounts" "$(open_accounts)" 1
