# Deletion does not change an existing deactivatedAt.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      previous=$(kubectl get subscriptions.finops.stakater.com ended -n acme -o 'jsonpath={.status.deactivatedAt}')
      kubectl delete subscriptions.finops.stakater.com ended waiting short -n acme --wait=false
      kubectl wait subscriptions.finops.stakater.com ended -n acme --for=condition=Deleting=false --timeout=240s
      actual=$(kubectl get subscriptions.finops.stakater.com ended -n acme -o 'jsonpath={.status.deactivatedAt}')
      test "$previous" = "$actual" || { echo "deactivatedAt changed from $previous to $actual"; exit 1; }
