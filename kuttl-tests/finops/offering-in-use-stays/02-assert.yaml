# Deactivated Subscriptions still need their Offerings for the last charges.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: acme-web, ref: child}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: acme-platform, ref: parent}
assertAll:
  - celExpr: "child.status.conditions.exists(c, c.type == 'Deleting' && c.reason == 'WaitingForCollectionJob')"
  - celExpr: "parent.status.conditions.exists(c, c.type == 'Deleting' && c.reason == 'WaitingForCollectionJob')"
commands:
  - script: |
      if output=$(kubectl delete offerings.finops.stakater.com managed-web -n catalogue --wait=false 2>&1); then echo accepted; exit 1; fi
      case "$output" in *'still referenced by subscriptions acme/acme-web'*) ;; *) echo "$output"; exit 1 ;; esac
