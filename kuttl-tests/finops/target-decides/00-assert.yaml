# A missing target, an unknown kind and an incomplete reference.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: db, ref: db}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: custom, ref: custom}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: incomplete, ref: incomplete}
assertAll:
  - celExpr: "db.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'TargetNotFound')"
  - celExpr: "!has(db.status.activatedAt) && !db.status.conditions.exists(c, c.type == 'Active')"
  - celExpr: "custom.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'TargetNotFound')"
  - celExpr: "!has(custom.status.activatedAt) && !custom.status.conditions.exists(c, c.type == 'Active')"
  - celExpr: "incomplete.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationError')"
  - celExpr: "!has(incomplete.status.activatedAt) && !incomplete.status.conditions.exists(c, c.type == 'Active')"
