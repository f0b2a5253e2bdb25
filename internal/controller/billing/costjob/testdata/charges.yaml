metadata:
  labels:
    app.kubernetes.io/managed-by: finops-operator
    finops.stakater.com/costjob: hourly
    finops.stakater.com/costjob-type: SubscriptionChargeCollection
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
        finops.stakater.com/costjob-type: SubscriptionChargeCollection
    spec:
      activeDeadlineSeconds: 31380
      backoffLimit: 2
      template:
        metadata:
          labels:
            app.kubernetes.io/managed-by: finops-operator
            finops.stakater.com/costjob: hourly
            finops.stakater.com/costjob-type: SubscriptionChargeCollection
        spec:
          containers:
          - args:
            - --mode=collectionjob
            env:
            - name: CLUSTER_ID
              value: blue
            - name: HOURS_LOOKBACK
              value: "8"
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
              value: 1m30s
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
            - name: CLUSTER_IDENTITY
              value: 00000000-0000-4000-8000-00000000c1u5
            - name: FINOPS_DB_SCHEMA
              value: finops
            - name: MAX_BACKFILL_HOURS
              value: "240"
            - name: SETTLE_DELAY
              value: 10m
            - name: EMPTY_CONFIRM_AFTER
              value: 6h
            - name: PRICEBOOK_RESOLUTION
              value: active
            - name: MAX_CHARGE_MICROS
              value: "1000000000"
            - name: VANISHED_GRACE_PERIOD
              value: 36h
            - name: ALLOCATION_RETENTION_DAYS
              value: "400"
            - name: CHARGE_RETENTION_DAYS
              value: "3650"
            - name: LEGACY_REFERENCE_NAMESPACES
              value: "true"
            image: registry.example.org/provider-finops:v1
            imagePullPolicy: IfNotPresent
            name: loader
            resources:
              requests:
                memory: 128Mi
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
          restartPolicy: Never
          schedulerName: default-scheduler
          securityContext:
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          serviceAccount: runner
          serviceAccountName: runner
          terminationGracePeriodSeconds: 30
          volumes:
          - emptyDir: {}
            name: tmp
  schedule: 0 * * * *
  startingDeadlineSeconds: 300
  successfulJobsHistoryLimit: 3
  suspend: false
  timeZone: Etc/UTC
status: {}
