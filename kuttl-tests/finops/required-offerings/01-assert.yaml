apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Offering, namespace: acme, name: disk, ref: disk}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Offering, namespace: acme, name: vm, ref: vm}
assertAll:
  - celExpr: "disk.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'RequiredOfferingNotReady' && c.message.contains('acme/vm is not ready'))"
  - celExpr: "vm.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' && c.reason == 'RequiredOfferingNotFound' && c.message.contains('acme/host does not exist'))"
