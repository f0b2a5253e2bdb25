# Each namespace has an active Subscription.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      has subscriptionset/paid 'Covered=True/NamespacesCovered 200 of 200'
