# What a Tenant's spec.bucket is billed by: the rows of the cloud's bill that have
# its namespace as a tag, plus 10%.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: cloud-resources
  namespace: catalogue
spec:
  pricing:
    cloudCosts: {factorMilli: 1100}
