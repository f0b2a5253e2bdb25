apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: tail -n 20 ${LOGS}/controller.log
commands:
  - script: |
      set -e
      [ "$(kubectl get validatingwebhookconfigurations crossplane-provider-provider-finops -o 'jsonpath={.webhooks[0].clientConfig.caBundle}')" != "$(cat "$LOGS/trusted")" ]
      output=$(kubectl create --dry-run=server -f - <<Y 2>&1 || true
      apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      metadata: {namespace: default, name: itself}
      spec:
        offeringRef: {namespace: default, name: any}
        parent: {subscriptionRef: {namespace: default, name: itself}}
      Y
      )
      echo "$output"
      case $output in *CircularDependencyDetected*) ;; *) exit 1 ;; esac
      [ "$(grep -c '"starting manager"' "$LOGS/controller.log")" = "$(cat "$LOGS/starts")" ]
