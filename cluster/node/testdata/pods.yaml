# A Job that checks its sandbox under the collectors' security context, and a Pod
# that is still running when the node stops.
apiVersion: batch/v1
kind: Job
metadata: {name: visitor}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      volumes:
        - name: tmp
          emptyDir: {}
      containers:
        - name: visitor
          image: visitor:test
          args: [$(SERVER)]
          env:
            - {name: SERVER, valueFrom: {configMapKeyRef: {name: world, key: server}}}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
          resources:
            limits: {cpu: 500m, memory: 64Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
---
apiVersion: v1
kind: Pod
metadata: {name: guest}
spec:
  containers:
    - name: guest
      image: visitor:test
      args: [stay]
