# Without the spare, the third family behaves like the first.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: suite-1, ref: ssuite1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: node-1, ref: snode1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: backup-1, ref: sbackup1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: audit-1, ref: saudit1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: seal-1, ref: sseal1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: node-2, ref: snode2}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: node-3, ref: snode3}
assertAll:
  - celExpr: "snode3.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "snode3.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'MarkedForDeletion')"
  - celExpr: "has(snode3.status.deactivatedAt)"
  - celExpr: "saudit1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "saudit1.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'CompatibilityRequirementNotMet')"
  - celExpr: "has(saudit1.status.deactivatedAt)"
  - celExpr: "sseal1.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason in ['CompatibilityRequirementNotMet', 'ParentDeactivated']) && has(sseal1.status.deactivatedAt)"
  - celExpr: "snode2.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'Orphaned')"
  - celExpr: "snode2.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'Orphaned')"
  - celExpr: "!has(snode2.status.deactivatedAt)"
  - celExpr: "sbackup1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "sbackup1.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "!has(sbackup1.status.deactivatedAt)"
  - celExpr: "ssuite1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "ssuite1.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "!has(ssuite1.status.deactivatedAt)"
