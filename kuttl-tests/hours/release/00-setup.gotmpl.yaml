# A deleted Subscription is released once its last hour has ended and been
# charged.
#
# This test advances the hour for the whole cluster, so other Subscriptions are
# charged too. On a cluster with real billing, wait for the hour instead.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: seat, namespace: {{ .Namespace }}}
spec:
  pricing:
    subscriptionFee: {tickAlignment: ActivatedAt, period: 1h, priceMicros: 1000000}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: seat, namespace: {{ .Namespace }}}
spec:
  offeringRef: {name: seat, namespace: {{ .Namespace }}}
---
# Release needs a charge collector. This one runs alongside any existing ones.
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: stories-charges, namespace: finops-operator-system}
spec:
  type: SubscriptionChargeCollection
  interval: 1h
