# Template for the CronJob of a CostJob. The controller sets the names, labels,
# schedule, mode, image, resources and computed variables. A computed variable
# replaces the entry of the same name.
apiVersion: batch/v1
kind: CronJob
metadata:
  labels:
    app.kubernetes.io/managed-by: finops-operator
spec:
  # The default is the time zone of kube-controller-manager.
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 300
  successfulJobsHistoryLimit: 3
  failedJobsHistoryLimit: 3
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/managed-by: finops-operator
    spec:
      backoffLimit: 2
      template:
        metadata:
          labels:
            app.kubernetes.io/managed-by: finops-operator
        spec:
          # Use a new pod for each attempt, to keep its logs.
          restartPolicy: Never
          serviceAccountName: finops-operator-controller-manager
          securityContext:
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          volumes:
            # Buffers OpenCost responses until they are complete.
            - name: tmp
              emptyDir: {}
          containers:
            - name: loader
              volumeMounts:
                - name: tmp
                  mountPath: /tmp
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              resources:
                requests:
                  cpu: 50m
                  memory: 64Mi
                limits:
                  cpu: 500m
                  memory: 256Mi
              env:
                - name: CLUSTER_ID
                  value: default
                - name: HOURS_LOOKBACK
                  value: "5"
                - name: OPENCOST_AGGREGATE
                  value: namespace,pod,container
                - name: OPENCOST_STEP
                  value: 1h
                - name: OPENCOST_RESOLUTION
                  value: 1m
                # Kubernetes sets this annotation on the Job, not on its pods, so
                # the collector falls back to the Job name.
                - name: SCHEDULED_TIMESTAMP
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.annotations['batch.kubernetes.io/cronjob-scheduled-timestamp']
                - name: JOB_NAME
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.labels['batch.kubernetes.io/job-name']
                # Unused; kept for compatibility.
                - name: OPENCOST_HOSTNAME
                  value: opencost
                - name: OPENCOST_PORT
                  value: "9003"
