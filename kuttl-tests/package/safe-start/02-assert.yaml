apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get subscriptions.finops.stakater.com,offerings.finops.stakater.com -A -o yaml
  - type: command
    command: tail -n 40 ${LOGS}/controller.log
commands:
  - script: |
      set -e
      [ -n "$(kubectl get subscriptions.finops.stakater.com -n prices blue -o 'jsonpath={.status.activatedAt}')" ]
      kubectl create --dry-run=server -f - <<Y 2>&1 | grep -q CircularDependencyDetected
      apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      metadata: {namespace: prices, name: itself}
      spec:
        offeringRef: {namespace: prices, name: small}
        parent: {subscriptionRef: {namespace: prices, name: itself}}
      Y
      # The provider process did not restart.
      [ $(grep -c '"msg":"starting manager"' "$LOGS/controller.log") = 1 ]
