# A Subscription without a family reports that its requirement is not covered.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: web, ref: web}
assertAll:
  - celExpr: "web.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'CompatibilityRequirementNotMet')"
  - celExpr: "!has(web.status.activatedAt) && !web.status.conditions.exists(c, c.type == 'Active')"
  - celExpr: "web.status.conditions.exists(c, c.type == 'Ready' && c.message.endsWith('a subscription without parent can never be covered'))"
