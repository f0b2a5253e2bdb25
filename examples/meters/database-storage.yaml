# A size that the Subscription declares in spec.quantities, for example from the
# Composition that provisions a database. It needs no Prometheus.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: database-storage
spec:
  displayName: Database storage
  unit: GiB-Hours
  declared: {}
