# The Service of a Prometheus that runs outside the cluster.
apiVersion: v1
kind: Service
metadata: {name: prometheus-operated, namespace: default}
spec:
  ports: [{name: web, port: 9090}]
---
apiVersion: v1
kind: Endpoints
metadata: {name: prometheus-operated, namespace: default}
subsets:
  - addresses: [{ip: ADDRESS, targetRef: {kind: Pod, name: prometheus, namespace: default}}]
    ports: [{name: web, port: PORT}]
---
# The API server proxies only to the address of a pod. This one is never started.
apiVersion: v1
kind: Pod
metadata: {name: prometheus, namespace: default}
spec:
  schedulerName: none
  containers: [{name: prometheus, image: prometheus}]
