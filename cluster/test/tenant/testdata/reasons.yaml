--- # new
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    activatedAt: null
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    offering: platform-standard
    subscription: acme-standard
--- # offering missing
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: offering catalogue/platform-standard not found
      observedGeneration: 1
      reason: OfferingNotFound
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # offering not ready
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: OfferingNotReady
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # parent missing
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ParentSubscriptionNotFound
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # parent not ready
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ParentSubscriptionNotReady
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # parent ended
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ParentSubscriptionDeactivated
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # its own parent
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: CircularDependencyDetected
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # not covered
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: required offering catalogue/backup not covered by an active subscription
        in the family
      observedGeneration: 1
      reason: CompatibilityRequirementNotMet
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # target missing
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: TargetNotFound
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # its own target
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: TargetIsSelfReference
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # validation error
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ValidationError
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # active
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
    reason: Available
    status: "True"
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
    offering: platform-standard
    ready: "True"
    subscription: acme-standard
--- # orphan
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
    reason: Available
    status: "True"
    type: Ready
  plan:
    activatedAt: "2031-03-03T08:20:01Z"
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: Orphaned
      status: "True"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: Orphaned
      status: "True"
      type: Active
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    offering: platform-standard
    ready: "True"
    subscription: acme-standard
--- # active, offering missing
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    activatedAt: "2031-03-03T08:20:01Z"
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: OfferingNotFound
      status: "False"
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
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # active, validation error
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    activatedAt: "2031-03-03T08:20:01Z"
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ValidationError
      status: "False"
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
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # active, not synced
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
    reason: Available
    status: "True"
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
      message: the database does not answer
      observedGeneration: 1
      reason: ReconcileError
      status: "False"
      type: Synced
    offering: platform-standard
    ready: "True"
    subscription: acme-standard
--- # ended with its parent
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    activatedAt: "2031-03-03T08:20:01Z"
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: 'deactivated: ParentDeactivated'
      observedGeneration: 1
      reason: ValidationSucceeded
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ParentDeactivated
      status: "False"
      type: Active
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    deactivatedAt: "2031-03-03T10:30:00Z"
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # ended without cover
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    activatedAt: "2031-03-03T08:20:01Z"
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: 'deactivated: CompatibilityRequirementNotMet'
      observedGeneration: 1
      reason: ValidationSucceeded
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: CompatibilityRequirementNotMet
      status: "False"
      type: Active
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    deactivatedAt: "2031-03-03T10:30:00Z"
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # ended with its target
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    activatedAt: "2031-03-03T08:20:01Z"
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: 'deactivated: TargetNotFound'
      observedGeneration: 1
      reason: ValidationSucceeded
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: TargetNotFound
      status: "False"
      type: Active
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    deactivatedAt: "2031-03-03T10:30:00Z"
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
--- # deleted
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
    message: 'Unready resources: standard'
    reason: Creating
    status: "False"
    type: Ready
  plan:
    activatedAt: "2031-03-03T08:20:01Z"
    conditions:
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: 'deactivated: MarkedForDeletion'
      observedGeneration: 1
      reason: ValidationSucceeded
      status: "False"
      type: Ready
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: MarkedForDeletion
      status: "False"
      type: Active
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: ""
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    - lastTransitionTime: "2031-03-03T08:20:00Z"
      message: 'DeletionBlocked: waiting for a SubscriptionChargeCollection run to
        settle the charges'
      observedGeneration: 1
      reason: WaitingForCollectionJob
      status: "False"
      type: Deleting
    deactivatedAt: "2031-03-03T10:30:00Z"
    offering: platform-standard
    ready: "False"
    subscription: acme-standard
