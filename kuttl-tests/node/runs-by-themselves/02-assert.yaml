# The deactivation time is in the previous wall-clock hour.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: acme-web, ref: child}
assertAll:
  - celExpr: "child.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'MarkedForDeletion')"
  - celExpr: "has(child.status.deactivatedAt)"
