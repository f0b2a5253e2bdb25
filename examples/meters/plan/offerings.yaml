# Bills what a tenant uses.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: pay-per-use
  namespace: catalogue
spec:
  pricing:
    customMeters:
      - name: cpu
      - name: memory
      - name: gpu
        margins: {factorMilli: 1100}
      - name: storage
      - name: load-balancers
      - name: api-calls
      - name: database-storage
---
# Bills CPU by request instead.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: pay-per-request
  namespace: catalogue
spec:
  pricing:
    customMeters:
      - name: cpu-requests
      - name: storage
---
# Bills CPU by quota instead.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: pay-per-quota
  namespace: catalogue
spec:
  pricing:
    customMeters:
      - name: cpu-quota
      - name: storage
