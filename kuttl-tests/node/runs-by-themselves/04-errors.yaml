# A scheduled run has released the Subscription.
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: acme-web, namespace: acme}
