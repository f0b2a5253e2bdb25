# The pending child activates. The deactivated child stays deactivated.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: platform, ref: platform}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: web, ref: web}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: late, ref: late}
assertAll:
  - celExpr: "platform.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "platform.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "!has(platform.status.deactivatedAt)"
  - celExpr: "late.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "late.status.conditions.exists(c, c.type == 'Active' && c.status == 'True' && c.reason == 'ActivationSucceeded')"
  - celExpr: "!has(late.status.deactivatedAt)"
  - celExpr: "late.status.compatibilityRoot == platform.metadata.uid"
  - celExpr: "web.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'ValidationSucceeded')"
  - celExpr: "web.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'ParentDeactivated')"
  - celExpr: "has(web.status.deactivatedAt)"
