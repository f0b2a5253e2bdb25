apiVersion: batch/v1
kind: Job
metadata: {name: "${NAME}", namespace: jobs}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: workload
          image: workload:test
          args: [--exit-after=90s]
          resources: {limits: {cpu: 20m}}
