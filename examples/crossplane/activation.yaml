# Activates the provider's kinds. Needed only if Crossplane's default activation
# policy is disabled.
apiVersion: apiextensions.crossplane.io/v1alpha1
kind: ManagedResourceActivationPolicy
metadata:
  name: provider-finops
spec:
  activate:
    - "*.finops.stakater.com"
