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
    # topk keeps one series per claim, however many replicas report it, and group sets its value to 1.
    query: |
      sum by (namespace, storageclass) (
        (
          max by (namespace, persistentvolumeclaim) (kube_persistentvolumeclaim_resource_requests_storage_bytes{job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
          and on (namespace, persistentvolumeclaim) kube_persistentvolumeclaim_status_phase{phase="Bound", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
        )
        * on (namespace, persistentvolumeclaim) group_left (storageclass)
          topk by (namespace, persistentvolumeclaim) (1, group by (namespace, persistentvolumeclaim, storageclass) (
            kube_persistentvolumeclaim_info{job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
          ))
      )
    classLabel: storageclass
    divisor: "1073741824"
    healthQuery: up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
