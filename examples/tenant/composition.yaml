# Composes a Tenant's Subscriptions and bucket. One step renders every plan and add-on, and
# the next filters out those not ordered. Crossplane deletes filtered resources,
# which permanently deactivates them.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: tenant
spec:
  compositeTypeRef:
    apiVersion: platform.example.org/v1
    kind: Tenant
  mode: Pipeline
  pipeline:
    - step: all-that-is-sold
      functionRef:
        name: function-patch-and-transform
      input:
        apiVersion: pt.fn.crossplane.io/v1beta1
        kind: Resources
        # Make the status write conditional on the version that Crossplane read. Otherwise
        # a stale read of the Tenant briefly reverts its Ready condition.
        environment:
          patches:
            - {type: FromCompositeFieldPath, fromFieldPath: metadata.resourceVersion, toFieldPath: resourceVersion}
            - {type: ToCompositeFieldPath, fromFieldPath: resourceVersion, toFieldPath: metadata.resourceVersion}
        patchSets:
          - name: team
            patches:
              - {fromFieldPath: spec.team, toFieldPath: 'metadata.labels[platform.example.org/team]'}
          # Add-ons are children of the plan and are deactivated with it. parent and
          # offeringRef are immutable, so each plan uses different Subscription names.
          - name: below-standard
            patches:
              - {fromFieldPath: metadata.name, toFieldPath: spec.parent.subscriptionRef.name, transforms: [{type: string, string: {type: Format, fmt: '%s-standard'}}]}
              - {fromFieldPath: metadata.namespace, toFieldPath: spec.parent.subscriptionRef.namespace}
          - name: below-business
            patches:
              - {fromFieldPath: metadata.name, toFieldPath: spec.parent.subscriptionRef.name, transforms: [{type: string, string: {type: Format, fmt: '%s-business'}}]}
              - {fromFieldPath: metadata.namespace, toFieldPath: spec.parent.subscriptionRef.namespace}
          # Copy each Subscription's status to the Tenant.
          - name: plan-status
            patches:
              - {type: ToCompositeFieldPath, fromFieldPath: metadata.name, toFieldPath: status.plan.subscription}
              - {type: ToCompositeFieldPath, fromFieldPath: spec.offeringRef.name, toFieldPath: status.plan.offering}
              - {type: ToCompositeFieldPath, fromFieldPath: status.ready, toFieldPath: status.plan.ready}
              - {type: ToCompositeFieldPath, fromFieldPath: status.activatedAt, toFieldPath: status.plan.activatedAt}
              - {type: ToCompositeFieldPath, fromFieldPath: status.deactivatedAt, toFieldPath: status.plan.deactivatedAt}
              - {type: ToCompositeFieldPath, fromFieldPath: status.conditions, toFieldPath: status.plan.conditions}
              - {type: ToCompositeFieldPath, fromFieldPath: 'status.costs[2].current', toFieldPath: status.plan.monthMicros}
              - {type: ToCompositeFieldPath, fromFieldPath: 'status.costs[2].projected', toFieldPath: status.plan.monthProjectedMicros}
              - {type: ToCompositeFieldPath, fromFieldPath: status.lastMonth, toFieldPath: status.plan.lastMonth}
          - name: backup-status
            patches:
              - {type: ToCompositeFieldPath, fromFieldPath: metadata.name, toFieldPath: status.addOns.backup.subscription}
              - {type: ToCompositeFieldPath, fromFieldPath: spec.offeringRef.name, toFieldPath: status.addOns.backup.offering}
              - {type: ToCompositeFieldPath, fromFieldPath: status.ready, toFieldPath: status.addOns.backup.ready}
              - {type: ToCompositeFieldPath, fromFieldPath: status.activatedAt, toFieldPath: status.addOns.backup.activatedAt}
              - {type: ToCompositeFieldPath, fromFieldPath: status.deactivatedAt, toFieldPath: status.addOns.backup.deactivatedAt}
              - {type: ToCompositeFieldPath, fromFieldPath: status.conditions, toFieldPath: status.addOns.backup.conditions}
              - {type: ToCompositeFieldPath, fromFieldPath: 'status.costs[2].current', toFieldPath: status.addOns.backup.monthMicros}
              - {type: ToCompositeFieldPath, fromFieldPath: 'status.costs[2].projected', toFieldPath: status.addOns.backup.monthProjectedMicros}
              - {type: ToCompositeFieldPath, fromFieldPath: status.lastMonth, toFieldPath: status.addOns.backup.lastMonth}
          - name: audit-status
            patches:
              - {type: ToCompositeFieldPath, fromFieldPath: metadata.name, toFieldPath: status.addOns.audit.subscription}
              - {type: ToCompositeFieldPath, fromFieldPath: spec.offeringRef.name, toFieldPath: status.addOns.audit.offering}
              - {type: ToCompositeFieldPath, fromFieldPath: status.ready, toFieldPath: status.addOns.audit.ready}
              - {type: ToCompositeFieldPath, fromFieldPath: status.activatedAt, toFieldPath: status.addOns.audit.activatedAt}
              - {type: ToCompositeFieldPath, fromFieldPath: status.deactivatedAt, toFieldPath: status.addOns.audit.deactivatedAt}
              - {type: ToCompositeFieldPath, fromFieldPath: status.conditions, toFieldPath: status.addOns.audit.conditions}
              - {type: ToCompositeFieldPath, fromFieldPath: 'status.costs[2].current', toFieldPath: status.addOns.audit.monthMicros}
              - {type: ToCompositeFieldPath, fromFieldPath: 'status.costs[2].projected', toFieldPath: status.addOns.audit.monthProjectedMicros}
              - {type: ToCompositeFieldPath, fromFieldPath: status.lastMonth, toFieldPath: status.addOns.audit.lastMonth}
          - name: web-status
            patches:
              - {type: ToCompositeFieldPath, fromFieldPath: metadata.name, toFieldPath: status.addOns.web.subscription}
              - {type: ToCompositeFieldPath, fromFieldPath: spec.offeringRef.name, toFieldPath: status.addOns.web.offering}
              - {type: ToCompositeFieldPath, fromFieldPath: status.ready, toFieldPath: status.addOns.web.ready}
              - {type: ToCompositeFieldPath, fromFieldPath: status.activatedAt, toFieldPath: status.addOns.web.activatedAt}
              - {type: ToCompositeFieldPath, fromFieldPath: status.deactivatedAt, toFieldPath: status.addOns.web.deactivatedAt}
              - {type: ToCompositeFieldPath, fromFieldPath: status.conditions, toFieldPath: status.addOns.web.conditions}
              - {type: ToCompositeFieldPath, fromFieldPath: 'status.costs[2].current', toFieldPath: status.addOns.web.monthMicros}
              - {type: ToCompositeFieldPath, fromFieldPath: 'status.costs[2].projected', toFieldPath: status.addOns.web.monthProjectedMicros}
              - {type: ToCompositeFieldPath, fromFieldPath: status.lastMonth, toFieldPath: status.addOns.web.lastMonth}
          - name: seats-status
            patches:
              - {type: ToCompositeFieldPath, fromFieldPath: metadata.name, toFieldPath: status.seats.subscription}
              - {type: ToCompositeFieldPath, fromFieldPath: spec.offeringRef.name, toFieldPath: status.seats.offering}
              - {type: ToCompositeFieldPath, fromFieldPath: status.ready, toFieldPath: status.seats.ready}
              - {type: ToCompositeFieldPath, fromFieldPath: status.activatedAt, toFieldPath: status.seats.activatedAt}
              - {type: ToCompositeFieldPath, fromFieldPath: status.deactivatedAt, toFieldPath: status.seats.deactivatedAt}
              - {type: ToCompositeFieldPath, fromFieldPath: status.conditions, toFieldPath: status.seats.conditions}
              - {type: ToCompositeFieldPath, fromFieldPath: 'status.costs[2].current', toFieldPath: status.seats.monthMicros}
              - {type: ToCompositeFieldPath, fromFieldPath: 'status.costs[2].projected', toFieldPath: status.seats.monthProjectedMicros}
              - {type: ToCompositeFieldPath, fromFieldPath: status.lastMonth, toFieldPath: status.seats.lastMonth}
        # Always set usageSources, even if empty: Crossplane reverts manual edits only to
        # fields that it manages. Without spec.proration, the Offering of the base applies.
        resources:
          # The standard plan: an hourly fee plus workload usage.
          - name: standard
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: Subscription
              spec:
                offeringRef: {name: platform-standard, namespace: catalogue}
                usageSources: []
            patches:
              - {type: PatchSet, patchSetName: team}
              - {fromFieldPath: spec.proration, toFieldPath: spec.offeringRef.name, transforms: [{type: map, map: {Exact: platform-standard-exact}}]}
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name, transforms: [{type: string, string: {type: Format, fmt: '%s-standard'}}]}
              - {fromFieldPath: spec.workloads, toFieldPath: spec.usageSources}
              - {type: PatchSet, patchSetName: plan-status}
          - name: standard-backup
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: Subscription
              spec:
                offeringRef: {name: backup, namespace: catalogue}
                usageSources: []
            patches:
              - {type: PatchSet, patchSetName: team}
              - {fromFieldPath: spec.proration, toFieldPath: spec.offeringRef.name, transforms: [{type: map, map: {Exact: backup-exact}}]}
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name, transforms: [{type: string, string: {type: Format, fmt: '%s-standard-backup'}}]}
              - {type: PatchSet, patchSetName: below-standard}
              - {type: PatchSet, patchSetName: backup-status}
          - name: standard-audit
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: Subscription
              spec:
                offeringRef: {name: audit, namespace: catalogue}
                usageSources: []
            patches:
              - {type: PatchSet, patchSetName: team}
              - {fromFieldPath: spec.proration, toFieldPath: spec.offeringRef.name, transforms: [{type: map, map: {Exact: audit-exact}}]}
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name, transforms: [{type: string, string: {type: Format, fmt: '%s-standard-audit'}}]}
              - {type: PatchSet, patchSetName: below-standard}
              - {type: PatchSet, patchSetName: audit-status}
          # Activates when the Deployment exists and deactivates when it is deleted.
          - name: standard-web
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: Subscription
              spec:
                offeringRef: {name: managed-web, namespace: catalogue}
                usageSources:
                  - {resourceType: Deployment, name: web}
                lifecycle:
                  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
            patches:
              - {type: PatchSet, patchSetName: team}
              - {fromFieldPath: spec.proration, toFieldPath: spec.offeringRef.name, transforms: [{type: map, map: {Exact: managed-web-exact}}]}
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name, transforms: [{type: string, string: {type: Format, fmt: '%s-standard-web'}}]}
              - {type: PatchSet, patchSetName: below-standard}
              - {fromFieldPath: metadata.namespace, toFieldPath: spec.lifecycle.targetRef.namespace}
              - {fromFieldPath: metadata.namespace, toFieldPath: 'spec.usageSources[0].namespace'}
              - {type: PatchSet, patchSetName: web-status}
          # The business plan: a bigger platform.
          - name: business
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: Subscription
              spec:
                offeringRef: {name: platform-business, namespace: catalogue}
                usageSources: []
            patches:
              - {type: PatchSet, patchSetName: team}
              - {fromFieldPath: spec.proration, toFieldPath: spec.offeringRef.name, transforms: [{type: map, map: {Exact: platform-business-exact}}]}
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name, transforms: [{type: string, string: {type: Format, fmt: '%s-business'}}]}
              - {fromFieldPath: spec.workloads, toFieldPath: spec.usageSources}
              - {type: PatchSet, patchSetName: plan-status}
          - name: business-backup
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: Subscription
              spec:
                offeringRef: {name: backup, namespace: catalogue}
                usageSources: []
            patches:
              - {type: PatchSet, patchSetName: team}
              - {fromFieldPath: spec.proration, toFieldPath: spec.offeringRef.name, transforms: [{type: map, map: {Exact: backup-exact}}]}
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name, transforms: [{type: string, string: {type: Format, fmt: '%s-business-backup'}}]}
              - {type: PatchSet, patchSetName: below-business}
              - {type: PatchSet, patchSetName: backup-status}
          - name: business-audit
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: Subscription
              spec:
                offeringRef: {name: audit, namespace: catalogue}
                usageSources: []
            patches:
              - {type: PatchSet, patchSetName: team}
              - {fromFieldPath: spec.proration, toFieldPath: spec.offeringRef.name, transforms: [{type: map, map: {Exact: audit-exact}}]}
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name, transforms: [{type: string, string: {type: Format, fmt: '%s-business-audit'}}]}
              - {type: PatchSet, patchSetName: below-business}
              - {type: PatchSet, patchSetName: audit-status}
          # Activates when the Deployment exists and deactivates when it is deleted.
          - name: business-web
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: Subscription
              spec:
                offeringRef: {name: managed-web, namespace: catalogue}
                usageSources:
                  - {resourceType: Deployment, name: web}
                lifecycle:
                  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
            patches:
              - {type: PatchSet, patchSetName: team}
              - {fromFieldPath: spec.proration, toFieldPath: spec.offeringRef.name, transforms: [{type: map, map: {Exact: managed-web-exact}}]}
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name, transforms: [{type: string, string: {type: Format, fmt: '%s-business-web'}}]}
              - {type: PatchSet, patchSetName: below-business}
              - {fromFieldPath: metadata.namespace, toFieldPath: spec.lifecycle.targetRef.namespace}
              - {fromFieldPath: metadata.namespace, toFieldPath: 'spec.usageSources[0].namespace'}
              - {type: PatchSet, patchSetName: web-status}
          # Seats have no fee and are billed by the second, so they need no -exact Offering.
          - name: standard-seats
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: Subscription
              spec:
                offeringRef: {name: seats, namespace: catalogue}
                usageSources: []
                quantities:
                  - {meter: seats, value: "0"}
            patches:
              - {type: PatchSet, patchSetName: team}
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name, transforms: [{type: string, string: {type: Format, fmt: '%s-standard-seats'}}]}
              - {type: PatchSet, patchSetName: below-standard}
              - {fromFieldPath: spec.seats, toFieldPath: 'spec.quantities[0].value', transforms: [{type: convert, convert: {toType: string}}]}
              - {type: PatchSet, patchSetName: seats-status}
          - name: business-seats
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: Subscription
              spec:
                offeringRef: {name: seats, namespace: catalogue}
                usageSources: []
                quantities:
                  - {meter: seats, value: "0"}
            patches:
              - {type: PatchSet, patchSetName: team}
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name, transforms: [{type: string, string: {type: Format, fmt: '%s-business-seats'}}]}
              - {type: PatchSet, patchSetName: below-business}
              - {fromFieldPath: spec.seats, toFieldPath: 'spec.quantities[0].value', transforms: [{type: convert, convert: {toType: string}}]}
              - {type: PatchSet, patchSetName: seats-status}
          # The cloud copies the tag to its bill. The value is the Tenant's namespace and
          # no field of its spec, so a team cannot name another payer.
          - name: bucket
            base:
              apiVersion: s3.aws.m.upbound.io/v1beta1
              kind: Bucket
              spec:
                forProvider: {region: eu-central-1}
            patches:
              - {type: PatchSet, patchSetName: team}
              - {fromFieldPath: metadata.namespace, toFieldPath: spec.forProvider.tags.namespace}
          # Pays the rows with that tag. Like the bucket, it outlasts a change of plan, so it has no parent.
          - name: cloud
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: Subscription
              spec:
                offeringRef: {name: cloud-resources, namespace: catalogue}
            patches:
              - {type: PatchSet, patchSetName: team}
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name, transforms: [{type: string, string: {type: Format, fmt: '%s-cloud'}}]}
              - {fromFieldPath: metadata.namespace, toFieldPath: 'spec.usageSources[0].namespace'}
              - {type: ToCompositeFieldPath, fromFieldPath: metadata.name, toFieldPath: status.cloud.subscription}
              - {type: ToCompositeFieldPath, fromFieldPath: status.conditions, toFieldPath: status.cloud.conditions}
    # Every resource above needs a filter, or it is composed for all Tenants. The
    # has() guards allow rendering without the XRD's defaults.
    - step: what-is-ordered
      functionRef:
        name: function-cel-filter
      input:
        apiVersion: cel.fn.crossplane.io/v1beta1
        kind: Filters
        filters:
          - name: standard
            expression: observed.composite.resource.spec.plan == "standard"
          - name: standard-backup
            expression: >-
              observed.composite.resource.spec.plan == "standard" && has(observed.composite.resource.spec.addOns) &&
              has(observed.composite.resource.spec.addOns.backup) && observed.composite.resource.spec.addOns.backup == true
          - name: standard-audit
            expression: >-
              observed.composite.resource.spec.plan == "standard" && has(observed.composite.resource.spec.addOns) &&
              has(observed.composite.resource.spec.addOns.audit) && observed.composite.resource.spec.addOns.audit == true
          - name: standard-web
            expression: >-
              observed.composite.resource.spec.plan == "standard" && has(observed.composite.resource.spec.addOns) &&
              has(observed.composite.resource.spec.addOns.web) && observed.composite.resource.spec.addOns.web == true
          - name: business
            expression: observed.composite.resource.spec.plan == "business"
          - name: business-backup
            expression: >-
              observed.composite.resource.spec.plan == "business" && has(observed.composite.resource.spec.addOns) &&
              has(observed.composite.resource.spec.addOns.backup) && observed.composite.resource.spec.addOns.backup == true
          - name: business-audit
            expression: >-
              observed.composite.resource.spec.plan == "business" && has(observed.composite.resource.spec.addOns) &&
              has(observed.composite.resource.spec.addOns.audit) && observed.composite.resource.spec.addOns.audit == true
          - name: business-web
            expression: >-
              observed.composite.resource.spec.plan == "business" && has(observed.composite.resource.spec.addOns) &&
              has(observed.composite.resource.spec.addOns.web) && observed.composite.resource.spec.addOns.web == true
          - name: standard-seats
            expression: observed.composite.resource.spec.plan == "standard" && has(observed.composite.resource.spec.seats)
          - name: business-seats
            expression: observed.composite.resource.spec.plan == "business" && has(observed.composite.resource.spec.seats)
          - name: bucket
            expression: has(observed.composite.resource.spec.bucket) && observed.composite.resource.spec.bucket == true
          - name: cloud
            expression: has(observed.composite.resource.spec.bucket) && observed.composite.resource.spec.bucket == true
    - step: readiness
      functionRef:
        name: function-auto-ready
