apiVersion: apps/v1
kind: Deployment
metadata:
  name: finops-operator-billing-api
  namespace: finops-operator-system
  labels:
    app.kubernetes.io/name: finops-billing-api
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: finops-billing-api
  template:
    metadata:
      labels:
        app.kubernetes.io/name: finops-billing-api
    spec:
      serviceAccountName: finops-operator-billing-api
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: finops-billing-api
      volumes:
        - name: certificate
          secret:
            secretName: finops-operator-billing-api-cert
      containers:
        - name: api
          image: ghcr.io/provider-finops/provider-finops:v0.1.0
          args:
            - --mode=api
            - --api-cert-path=/etc/finops/serving
            - --api-bind-address=:10250
          env:
            - name: POSTGRES_CONNECTION_STRING
              valueFrom:
                secretKeyRef:
                  name: finops-operator-postgres-config
                  key: POSTGRES_CONNECTION_STRING
            - name: CLUSTER_ID # The same as the controller's.
              value: default
          ports:
            - name: https
              containerPort: 10250 # The default firewalls of EKS and GKE admit this port.
          livenessProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            initialDelaySeconds: 15
            periodSeconds: 20
            timeoutSeconds: 10
          readinessProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            preStop:
              sleep: {seconds: 5} # Keep serving until the Service has dropped this pod.
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: certificate
              mountPath: /etc/finops/serving
              readOnly: true
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: finops-operator-billing-api
  namespace: finops-operator-system
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: finops-billing-api
---
apiVersion: v1
kind: Service
metadata:
  name: finops-operator-billing-api
  namespace: finops-operator-system
spec:
  selector:
    app.kubernetes.io/name: finops-billing-api
  ports:
    - {name: https, port: 443, targetPort: https}
