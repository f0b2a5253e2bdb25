apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: active, finalizers: [subscriptions.finops.stakater.com/finalizer]}
spec: {offeringRef: {name: plan, namespace: default}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: deleted, finalizers: [subscriptions.finops.stakater.com/finalizer]}
spec: {offeringRef: {name: plan, namespace: default}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: denied, finalizers: [subscriptions.finops.stakater.com/finalizer]}
spec: {offeringRef: {name: plan, namespace: default}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: raced, finalizers: [subscriptions.finops.stakater.com/finalizer]}
spec: {offeringRef: {name: plan, namespace: default}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: plan, finalizers: [offerings.finops.stakater.com/finalizer]}
spec: {pricing: {resourcePricing: [{name: cpuHour}]}}
