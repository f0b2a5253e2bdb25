# The requested size of bound PersistentVolumeClaims, by StorageClass.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: storage
spec:
  displayName: Block storage
  unit: GiB-Hours
  prometheus:
    type: Gauge
    # topk keeps one series per claim, however many replicas report it.
    query: |
      sum by (namespace, storageclass) (
        (
          max by (namespace, persistentvolumeclaim) (kube_persistentvolumeclaim_resource_requests_storage_bytes)
          and on (namespace, persistentvolumeclaim) kube_persistentvolumeclaim_status_phase{phase="Bound"} == 1
        )
        * on (namespace, persistentvolumeclaim) group_left (storageclass)
          topk by (namespace, persistentvolumeclaim) (1, kube_persistentvolumeclaim_info)
      )
    classLabel: storageclass
    divisor: "1073741824"
    healthQuery: up{job="kube-state-metrics"} == 1
