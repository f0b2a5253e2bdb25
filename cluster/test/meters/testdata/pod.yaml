apiVersion: v1
kind: Pod
metadata: {name: workload, namespace: "${NAMESPACE}"}
spec:
  containers:
    - name: workload
      image: workload:test
      args: ["--exit-after=${EXIT_AFTER}", "--idle-from=${IDLE_FROM}"]
      resources: {limits: {cpu: 40m}}
