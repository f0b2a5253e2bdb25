apiVersion: v1
kind: Namespace
metadata: {name: acme}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: workload, namespace: acme}
---
apiVersion: v1
kind: Pod
metadata: {name: running, namespace: acme}
spec:
  serviceAccountName: workload
  containers:
    - name: busy
      image: workload:test
      resources: {limits: {cpu: 40m}}
    - name: idle
      image: workload:test
      args: [--hold=256, --idle-from=0]
      resources: {requests: {cpu: 210m, memory: 128Mi}, limits: {nvidia.com/gpu: 2}}
---
apiVersion: v1
kind: Pod
metadata: {name: finished, namespace: acme}
spec:
  serviceAccountName: workload
  restartPolicy: Never
  containers:
    - name: workload
      image: workload:test
      args: [--exit-after=0s]
      resources: {requests: {cpu: 100m}, limits: {nvidia.com/gpu: 1}}
---
apiVersion: v1
kind: Pod
metadata: {name: unschedulable, namespace: acme}
spec:
  serviceAccountName: workload
  containers:
    - name: workload
      image: workload:test
      resources: {requests: {cpu: 500m}, limits: {nvidia.com/gpu: 8}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: ssd}
spec: {storageClassName: ssd, accessModes: [ReadWriteOnce], capacity: {storage: 50Gi}, csi: {driver: example.com, volumeHandle: ssd}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: bound, namespace: acme}
spec: {storageClassName: ssd, accessModes: [ReadWriteOnce], resources: {requests: {storage: 30Gi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: pending, namespace: acme}
spec: {storageClassName: hdd, accessModes: [ReadWriteOnce], resources: {requests: {storage: 500Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: addressed, namespace: acme}
spec: {type: LoadBalancer, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: pending, namespace: acme}
spec: {type: LoadBalancer, ports: [{port: 80}]}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: plan, namespace: acme}
spec:
  hard: {requests.cpu: 6, requests.storage: 1Ti}
