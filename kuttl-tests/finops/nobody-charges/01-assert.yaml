# The condition reports the missing collector and the release deadline.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: acme-web, ref: web}
assertAll:
  - celExpr: "web.status.conditions.exists(c, c.type == 'Active' && c.status == 'False' && c.reason == 'MarkedForDeletion')"
  - celExpr: "web.status.conditions.exists(c, c.type == 'Deleting' && c.reason == 'WaitingForCollectionJob' && c.message.contains('the controller will finalize them after 2031-03-03T09:2'))"
