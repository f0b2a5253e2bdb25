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
      name: acme-business
    - apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      name: acme-business-audit
    - apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      name: acme-business-backup
    - apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      name: acme-business-seats
    - apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      name: acme-business-web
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
    message: 'Unready resources: business, business-audit, business-backup, and 2
      more'
    reason: Creating
    status: "False"
    type: Ready
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  annotations:
    crossplane.io/composition-resource-name: business
  labels:
    crossplane.io/composite: acme
    platform.example.org/team: storefront
  name: acme-business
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
    name: platform-business-exact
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
    crossplane.io/composition-resource-name: business-audit
  labels:
    crossplane.io/composite: acme
    platform.example.org/team: storefront
  name: acme-business-audit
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
    name: audit-exact
    namespace: catalogue
  parent:
    subscriptionRef:
      name: acme-business
      namespace: shop
  usageSources: []
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  annotations:
    crossplane.io/composition-resource-name: business-backup
  labels:
    crossplane.io/composite: acme
    platform.example.org/team: storefront
  name: acme-business-backup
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
    name: backup-exact
    namespace: catalogue
  parent:
    subscriptionRef:
      name: acme-business
      namespace: shop
  usageSources: []
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  annotations:
    crossplane.io/composition-resource-name: business-seats
  labels:
    crossplane.io/composite: acme
    platform.example.org/team: storefront
  name: acme-business-seats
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
    name: seats
    namespace: catalogue
  parent:
    subscriptionRef:
      name: acme-business
      namespace: shop
  quantities:
  - meter: seats
    value: "100000"
  usageSources: []
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  annotations:
    crossplane.io/composition-resource-name: business-web
  labels:
    crossplane.io/composite: acme
    platform.example.org/team: storefront
  name: acme-business-web
  namespace: shop
  ownerReferences:
  - apiVersion: platform.example.org/v1
    blockOwnerDeletion: true
    controller: true
    kind: Tenant
    name: acme
    uid: e8252352-1571-5ab6-97ae-ed5263a21cd2
spec:
  lifecycle:
    targetRef:
      apiVersion: apps/v1
      kind: Deployment
      name: web
      namespace: shop
  offeringRef:
    name: managed-web-exact
    namespace: catalogue
  parent:
    subscriptionRef:
      name: acme-business
      namespace: shop
  usageSources:
  - name: web
    namespace: shop
    resourceType: Deployment
