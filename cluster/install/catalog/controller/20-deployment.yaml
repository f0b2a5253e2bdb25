apiVersion: apps/v1
kind: Deployment
metadata:
  name: solar-catalog
  namespace: solar-system
  labels:
    app.kubernetes.io/name: solar-catalog
spec:
  replicas: 1 # With more replicas, the leader reconciles and all serve webhooks.
  selector:
    matchLabels:
      app.kubernetes.io/name: solar-catalog
  template:
    metadata:
      labels:
        app.kubernetes.io/name: solar-catalog
    spec:
      serviceAccountName: solar-catalog
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      volumes:
        - name: webhook-certificate
          secret:
            secretName: solar-catalog-webhook-cert
      containers:
        - name: manager
          image: ghcr.io/provider-finops/provider-finops:v0.1.0
          args:
            - --mode=catalog
            - --leader-elect
            - --health-probe-bind-address=:8081
            - --metrics-bind-address=:8443
            - --webhook-cert-path=/tmp/k8s-webhook-server/serving-certs
            - --webhook-bind-address=:10250
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.namespace
          ports:
            - name: webhooks
              containerPort: 10250 # The default firewalls of EKS and GKE admit this port.
            - name: metrics
              containerPort: 8443
            - name: probes
              containerPort: 8081
          livenessProbe:
            httpGet:
              path: /healthz
              port: probes
            initialDelaySeconds: 15
            periodSeconds: 20
            timeoutSeconds: 10 # Avoid restarts caused by slow responses on a busy node.
          readinessProbe:
            httpGet:
              path: /readyz
              port: probes
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: webhook-certificate
              mountPath: /tmp/k8s-webhook-server/serving-certs
              readOnly: true
