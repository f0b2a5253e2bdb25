# The Subscription is released.
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: acme-web
  namespace: acme
