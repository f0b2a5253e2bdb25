# The Subscriptions of acme already meter payments and a part of shop.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      has subscriptionset/paid Ready=True/ 'Covered=False/NamespacesSkipped 2 of 4' payments=AlreadyMetered shop=PartlyMetered
      has subscriptionset/second blue=SelectedByOtherSet
      equal "green" "$(member green paid '{.metadata.labels.team} {.spec.usageSources} {.metadata.ownerReferences}')" 'platform [{"namespace":"green"}] '
      equal "conflict" "$(field billingaccount/acme '{.status.conditions[?(@.type=="NamespaceConflict")]}')" ""
