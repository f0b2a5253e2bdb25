# All Subscriptions are released.
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {namespace: acme}
