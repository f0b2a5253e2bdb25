# The deactivation reason depends on reconcile order, but the outcome does not.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: outlived, name: suite-1, ref: osuite1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: outlived, name: node-1, ref: onode1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: outlived, name: backup-1, ref: obackup1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: outlived, name: audit-1, ref: oaudit1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: outlived, name: seal-1, ref: oseal1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: outlived, name: node-2, ref: onode2}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: fallen, name: suite-1, ref: fsuite1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: fallen, name: node-1, ref: fnode1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: fallen, name: backup-1, ref: fbackup1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: fallen, name: audit-1, ref: faudit1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: fallen, name: seal-1, ref: fseal1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: fallen, name: node-2, ref: fnode2}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: suite-1, ref: ssuite1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: node-1, ref: snode1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: backup-1, ref: sbackup1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: audit-1, ref: saudit1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: seal-1, ref: sseal1}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: node-2, ref: snode2}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: spared, name: node-3, ref: snode3}
assertAll:
  # First family: node-2 stays active and covers the backup.
  - celExpr: "onode1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "onode1.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'MarkedForDeletion')"
  - celExpr: "has(onode1.status.deactivatedAt)"
  - celExpr: "oaudit1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "oaudit1.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'CompatibilityRequirementNotMet')"
  - celExpr: "has(oaudit1.status.deactivatedAt)"
  - celExpr: "oseal1.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason in ['CompatibilityRequirementNotMet', 'ParentDeactivated']) && has(oseal1.status.deactivatedAt)"
  - celExpr: "onode2.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'Orphaned')"
  - celExpr: "onode2.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'Orphaned')"
  - celExpr: "!has(onode2.status.deactivatedAt)"
  - celExpr: "obackup1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "obackup1.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "!has(obackup1.status.deactivatedAt)"
  - celExpr: "osuite1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "osuite1.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "!has(osuite1.status.deactivatedAt)"
  # Second family: node-2 is deactivated with its parent.
  - celExpr: "faudit1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "faudit1.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'CompatibilityRequirementNotMet')"
  - celExpr: "has(faudit1.status.deactivatedAt)"
  - celExpr: "fseal1.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason in ['CompatibilityRequirementNotMet', 'ParentDeactivated']) && has(fseal1.status.deactivatedAt)"
  - celExpr: "fnode2.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "fnode2.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'ParentDeactivated')"
  - celExpr: "has(fnode2.status.deactivatedAt)"
  - celExpr: "fbackup1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "fbackup1.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'CompatibilityRequirementNotMet')"
  - celExpr: "has(fbackup1.status.deactivatedAt)"
  - celExpr: "fsuite1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "fsuite1.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "!has(fsuite1.status.deactivatedAt)"
  # Third family: all other Subscriptions stay active.
  - celExpr: "snode1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "snode1.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'MarkedForDeletion')"
  - celExpr: "has(snode1.status.deactivatedAt)"
  - celExpr: "saudit1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "saudit1.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "!has(saudit1.status.deactivatedAt)"
  - celExpr: "sseal1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "sseal1.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "!has(sseal1.status.deactivatedAt)"
  - celExpr: "snode2.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "snode2.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "!has(snode2.status.deactivatedAt)"
  - celExpr: "sbackup1.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "sbackup1.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "!has(sbackup1.status.deactivatedAt)"
  - celExpr: "snode3.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "snode3.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "!has(snode3.status.deactivatedAt)"
