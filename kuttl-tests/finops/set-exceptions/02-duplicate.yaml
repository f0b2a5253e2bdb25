# A later Subscription meters blue too.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      kubectl apply -f - <<Y
      apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      metadata: {name: second, namespace: blue}
      spec: {offeringRef: {name: usage, namespace: catalogue}, usageSources: [{namespace: blue}]}
      Y
