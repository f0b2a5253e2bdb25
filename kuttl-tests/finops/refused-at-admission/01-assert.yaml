# The rejected requests changed nothing.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Offering, namespace: catalogue, name: managed-web, ref: offering}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: acme-web, ref: child}
assertAll:
  - celExpr: "offering.metadata.generation == 1 && !has(offering.metadata.deletionTimestamp)"
  - celExpr: "child.metadata.generation == 1 && child.status.ready == 'True'"
