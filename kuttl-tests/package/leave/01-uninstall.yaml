apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      kubectl delete subscriptions.finops.stakater.com --all --all-namespaces --wait=false
      kubectl wait --for=jsonpath='{.status.deactivatedAt}' subscriptions.finops.stakater.com --all -A --timeout=240s
      "$HARNESS" next-hour # In production, wait for the next hour.
      kubectl wait --for=delete subscriptions.finops.stakater.com --all --all-namespaces --timeout=240s
      kubectl delete offerings.finops.stakater.com --all --all-namespaces --timeout=240s
      kubectl delete providers.pkg.crossplane.io provider-finops --timeout=240s
