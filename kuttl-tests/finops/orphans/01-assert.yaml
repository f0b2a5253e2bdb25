# "lamp" stays active, because another "hall" that is not its descendant covers
# it.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: root, ref: root}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: hall, ref: hall}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: by-offering, ref: byoffering}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: by-itself, ref: byitself}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: covered, ref: covered}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: lamp, ref: lamp}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: annex, ref: annex}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: seat, ref: seat}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: overridden, ref: overridden}
assertAll:
  - celExpr: "byoffering.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'Orphaned')"
  - celExpr: "byoffering.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'Orphaned')"
  - celExpr: "!has(byoffering.status.deactivatedAt)"
  - celExpr: "byitself.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'Orphaned')"
  - celExpr: "byitself.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'Orphaned')"
  - celExpr: "!has(byitself.status.deactivatedAt)"
  - celExpr: "covered.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'Orphaned')"
  - celExpr: "covered.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'Orphaned')"
  - celExpr: "!has(covered.status.deactivatedAt)"
  - celExpr: "lamp.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'Orphaned')"
  - celExpr: "lamp.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'Orphaned')"
  - celExpr: "!has(lamp.status.deactivatedAt)"
  # Only its parent covered "seat".
  - celExpr: "seat.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "seat.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'CompatibilityRequirementNotMet')"
  - celExpr: "has(seat.status.deactivatedAt)"
  # A lifecycle with only targetRef defaults the policy to Deactivate.
  - celExpr: "overridden.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "overridden.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'ParentDeactivated')"
  - celExpr: "has(overridden.status.deactivatedAt)"
  - celExpr: "root.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "root.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "!has(root.status.deactivatedAt)"
