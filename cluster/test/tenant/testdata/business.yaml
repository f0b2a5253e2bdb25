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
      name: acme-business-backup
status:
  addOns:
    backup:
      activatedAt: "2031-03-03T08:20:01Z"
      conditions:
      - lastTransitionTime: "2031-03-03T08:20:00Z"
        message: ""
        observedGeneration: 1
        reason: ActivationSucceeded
        status: "True"
        type: Ready
      - lastTransitionTime: "2031-03-03T08:20:00Z"
        message: ""
        observedGeneration: 1
        reason: ActivationSucceeded
        status: "True"
        type: Active
      - lastTransitionTime: "2031-03-03T08:20:00Z"
        message: ""
        observedGeneration: 1
        reason: ReconcileSuccess
        status: "True"
        type: Synced
      offering: backup
      ready: "True"
      subscription: acme-standard-backup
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
    message: 'Unready resources: business, business-backup'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    activatedAt: "2031-03-03T08:20:01Z"
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ActivationSucceeded
      status: "True"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ActivationSucceeded
      status: "True"
      type: Active
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: currency=EUR
      observedGeneration: 1
      reason: FromDB
      status: "True"
      type: CostsResolved
    monthMicros: 1653514
    monthProjectedMicros: 275066444
    offering: platform-standard
    ready: "True"
    subscription: acme-standard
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
    name: platform-business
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
    name: backup
    namespace: catalogue
  parent:
    subscriptionRef:
      name: acme-business
      namespace: shop
  usageSources: []
