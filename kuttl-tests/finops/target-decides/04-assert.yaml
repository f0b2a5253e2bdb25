# The watch detects the deletions well before the next poll.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 120
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: db, ref: db}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: incomplete, ref: incomplete}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: custom, ref: custom}
assertAll:
  - celExpr: "db.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "db.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'TargetNotFound')"
  - celExpr: "has(db.status.deactivatedAt)"
  - celExpr: "incomplete.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "incomplete.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'TargetNotFound')"
  - celExpr: "has(incomplete.status.deactivatedAt)"
  - celExpr: "custom.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "custom.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'TargetNotFound')"
  - celExpr: "has(custom.status.deactivatedAt)"
