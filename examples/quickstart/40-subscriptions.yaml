# The tenant's platform: everything in payments, the shop's cart, and
# everything in batch, which includes short-lived pods.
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
# Its child, the managed web shop.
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
