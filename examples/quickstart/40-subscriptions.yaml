# The platform Subscription bills the payments and batch namespaces, including
# short-lived pods, and the shop's cart.
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: acme-platform
  namespace: acme
spec:
  offeringRef:
    name: platform-standard
    namespace: catalogue
  usageSources:
    - namespace: payments
    - resourceType: Deployment
      name: cart
      namespace: shop
    - namespace: batch
---
# A child Subscription for the managed web shop.
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: acme-web
  namespace: acme
spec:
  offeringRef:
    name: managed-web
    namespace: catalogue
  parent:
    subscriptionRef:
      name: acme-platform
      namespace: acme
  usageSources:
    - resourceType: Deployment
      name: web
      namespace: shop
