# The controller serves a replaced certificate without a restart. Crossplane
# updates the caBundle when it next reconciles the revision.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      probe_webhook() {
        kubectl create --dry-run=server -f - <<Y 2>&1 | grep CircularDependencyDetected
      apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      metadata: {namespace: default, name: itself}
      spec:
        offeringRef: {namespace: default, name: any}
        parent: {subscriptionRef: {namespace: default, name: itself}}
      Y
      }
      probe_webhook
      kubectl get validatingwebhookconfigurations crossplane-provider-provider-finops -o 'jsonpath={.webhooks[0].clientConfig.caBundle}' > "$LOGS/trusted"
      grep -c '"starting manager"' "$LOGS/controller.log" > "$LOGS/starts"
      kubectl delete secret -n crossplane-system provider-finops-tls-server --wait=false
      kubectl wait --for=create secret/provider-finops-tls-server -n crossplane-system --timeout=240s
      kubectl annotate providerrevisions.pkg.crossplane.io -l pkg.crossplane.io/package=provider-finops look=again
