metadata:
  labels:
    app.kubernetes.io/managed-by: finops-operator
    finops.stakater.com/costjob: hourly
    finops.stakater.com/costjob-type: ResourceCostCollection
  name: hourly-cronjob
  namespace: NAMESPACE
spec:
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 3
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/managed-by: finops-operator
        finops.stakater.com/costjob: hourly
        finops.stakater.com/costjob-type: ResourceCostCollection
    spec:
      activeDeadlineSeconds: 10740
      backoffLimit: 2
      template:
        metadata:
          labels:
            app.kubernetes.io/managed-by: finops-operator
            finops.stakater.com/costjob: hourly
            finops.stakater.com/costjob-type: ResourceCostCollection
        spec:
          containers:
          - args:
            - --mode=cronjob
            env:
            - name: CLUSTER_ID
              value: blue
            - name: HOURS_LOOKBACK
              value: "5"
            - name: OPENCOST_AGGREGATE
              value: namespace,pod,container
            - name: OPENCOST_STEP
              value: 1h
            - name: OPENCOST_RESOLUTION
              value: 1m
            - name: SCHEDULED_TIMESTAMP
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.annotations['batch.kubernetes.io/cronjob-scheduled-timestamp']
            - name: JOB_NAME
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.labels['batch.kubernetes.io/job-name']
            - name: OPENCOST_HOSTNAME
              value: opencost
            - name: OPENCOST_PORT
              value: "9003"
            - name: COSTJOB_NAME
              value: hourly
            - name: COSTJOB_NAMESPACE
              value: NAMESPACE
            - name: POSTGRES_CONNECTION_STRING
              valueFrom:
                secretKeyRef:
                  key: POSTGRES_CONNECTION_STRING
                  name: hourly-costjob-secret
            - name: OPENCOST_CONNECTION_STRING
              valueFrom:
                secretKeyRef:
                  key: OPENCOST_CONNECTION_STRING
                  name: hourly-costjob-opencost
            - name: OPERATOR_IMAGE
              value: registry.example.org/provider-finops:v1
            - name: DATABASE_INIT_TIMEOUT
              value: 2m0s
            - name: K8S_OPERATION_TIMEOUT
              value: 1m0s
            - name: OPENCOST_FETCH_TIMEOUT
              value: 2m0s
            - name: DATABASE_INSERT_TIMEOUT
              value: 3m0s
            - name: STATUS_UPDATE_TIMEOUT
              value: 1m0s
            - name: HTTP_CLIENT_TIMEOUT
              value: 1m30s
            image: registry.example.org/provider-finops:v1
            imagePullPolicy: IfNotPresent
            name: loader
            resources:
              limits:
                cpu: 500m
                memory: 256Mi
              requests:
                cpu: 50m
                memory: 64Mi
            securityContext:
              allowPrivilegeEscalation: false
              capabilities:
                drop:
                - ALL
              readOnlyRootFilesystem: true
            terminationMessagePath: /dev/termination-log
            terminationMessagePolicy: File
            volumeMounts:
            - mountPath: /tmp
              name: tmp
          dnsPolicy: ClusterFirst
          imagePullSecrets:
          - name: pull
          restartPolicy: Never
          schedulerName: default-scheduler
          securityContext:
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          serviceAccount: finops-operator-controller-manager
          serviceAccountName: finops-operator-controller-manager
          terminationGracePeriodSeconds: 30
          volumes:
          - emptyDir: {}
            name: tmp
  schedule: 0 0 * * *
  startingDeadlineSeconds: 300
  successfulJobsHistoryLimit: 3
  suspend: false
  timeZone: Etc/UTC
status: {}
