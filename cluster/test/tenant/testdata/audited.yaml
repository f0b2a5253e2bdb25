---
apiVersion: platform.example.org/v1
kind: Tenant
metadata:
  name: acme
  namespace: shop
spec:
  crossplane:
    resourceRefs:
    - apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      name: acme-standard
    - apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      name: acme-standard-audit
    - apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      name: acme-standard-backup
status:
  conditions:
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: 'Unready resources: standard, standard-audit, and standard-backup'
    reason: Creating
    status: "False"
    type: Ready
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  annotations:
    crossplane.io/composition-resource-name: standard
  labels:
    crossplane.io/composite: acme
    platform.example.org/team: storefront
  name: acme-standard
  namespace: shop
  ownerReferences:
  - apiVersion: platform.example.org/v1
    blockOwnerDeletion: true
    controller: true
    kind: Tenant
    name: acme
    uid: e8252352-1571-5ab6-97ae-ed5263a21cd2
spec:
  offeringRef:
    name: platform-standard
    namespace: catalogue
  usageSources:
  - namespace: payments
  - name: cart
    namespace: shop
    resourceType: Deployment
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  annotations:
    crossplane.io/composition-resource-name: standard-audit
  labels:
    crossplane.io/composite: acme
    platform.example.org/team: storefront
  name: acme-standard-audit
  namespace: shop
  ownerReferences:
  - apiVersion: platform.example.org/v1
    blockOwnerDeletion: true
    controller: true
    kind: Tenant
    name: acme
    uid: e8252352-1571-5ab6-97ae-ed5263a21cd2
spec:
  offeringRef:
    name: audit
    namespace: catalogue
  parent:
    subscriptionRef:
      name: acme-standard
      namespace: shop
  usageSources: []
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  annotations:
    crossplane.io/composition-resource-name: standard-backup
  labels:
    crossplane.io/composite: acme
    platform.example.org/team: storefront
  name: acme-standard-backup
  namespace: shop
  ownerReferences:
  - apiVersion: platform.example.org/v1
    blockOwnerDeletion: true
    controller: true
    kind: Tenant
    name: acme
    uid: e8252352-1571-5ab6-97ae-ed5263a21cd2
spec:
  offeringRef:
    name: backup
    namespace: catalogue
  parent:
    subscriptionRef:
      name: acme-standard
      namespace: shop
  usageSources: []
