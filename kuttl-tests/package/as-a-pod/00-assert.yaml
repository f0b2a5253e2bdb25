apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get pods,deployments,events -n crossplane-system -o wide
  - type: command
    command: kubectl logs -n crossplane-system -l pkg.crossplane.io/provider=provider-finops --tail=40
commands:
  - script: |
      set -e
      pod=$(kubectl get pods -n crossplane-system -l pkg.crossplane.io/provider=provider-finops -o 'jsonpath={.items[*].spec.serviceAccountName} {.items[*].status.conditions[?(@.type=="Ready")].status}')
      echo "$pod"
      [ "$pod" = "provider-finops True" ]
      [ "$(kubectl get pods -n crossplane-system -l pkg.crossplane.io/provider=provider-finops -o 'jsonpath={.items[*].spec.imagePullSecrets[*].name}')" = registry ]
      # The controller holds the Lease in Crossplane's namespace.
      kubectl get leases -n crossplane-system provider-finops.finops.stakater.com
      # The webhooks serve the certificate issued by Crossplane.
      kubectl create --dry-run=server -f - <<Y 2>&1 | grep -q CircularDependencyDetected
      apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      metadata: {namespace: default, name: itself}
      spec:
        offeringRef: {namespace: default, name: any}
        parent: {subscriptionRef: {namespace: default, name: itself}}
      Y
