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
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Offering, namespace: acme, name: host, ref: host}
assertAll:
  - celExpr: "disk.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"
  - celExpr: "vm.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"
  - celExpr: "host.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"
