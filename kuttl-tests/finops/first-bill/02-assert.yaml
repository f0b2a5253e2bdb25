# The Subscription is deactivated and awaits release. Its parent remains active.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: acme-platform, ref: parent}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: acme-web, ref: child}
assertAll:
  - celExpr: "child.status.ready == 'False'"
  - celExpr: "child.status.deactivatedAt.startsWith('2031-03-03T12:3')"
  - celExpr: "child.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'MarkedForDeletion')"
  - celExpr: "child.status.conditions.exists(c, c.type == 'Deleting' && c.status == 'False' && c.reason == 'WaitingForCollectionJob')"
  - celExpr: "child.metadata.finalizers == ['subscriptions.finops.stakater.com/finalizer']"
  - celExpr: "parent.status.ready == 'True' && !has(parent.status.deactivatedAt)"
