# Collects all Prometheus meters. The Helm chart creates this CostJob itself.
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata:
  name: meters-hourly
  namespace: finops-operator-system
  annotations:
    finops.stakater.com/service-account: finops-operator-meter-runner
spec:
  type: CustomMeterCollection
  interval: 1h
