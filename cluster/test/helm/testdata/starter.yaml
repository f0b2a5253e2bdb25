# Helm creates this namespace too, but without the label.
apiVersion: v1
kind: Namespace
metadata:
  name: finops-operator-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
# Stands in for a StorageClass.
apiVersion: v1
kind: PersistentVolume
metadata: {name: data}
spec:
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /run/finops/volume}
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]
