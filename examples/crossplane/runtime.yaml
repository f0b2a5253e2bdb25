# Runtime settings for the provider. The ServiceAccount must match the bindings in
# access/. Create the Secrets as shown in credentials.yaml.
apiVersion: pkg.crossplane.io/v1beta1
kind: DeploymentRuntimeConfig
metadata:
  name: provider-finops
spec:
  serviceAccountTemplate:
    metadata:
      name: provider-finops
  deploymentTemplate:
    spec:
      replicas: 1 # With more replicas, the leader reconciles and all serve webhooks.
      selector: {}
      template:
        metadata:
          annotations:
            prometheus.io/scrape: "false" # Scraping by annotation would lack TLS and a token.
        spec:
          # Without both security contexts Crossplane sets user 2000, which OpenShift rejects.
          securityContext:
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: package-runtime
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              args:
                - --leader-election
                - --metrics-bind-address=:8443
                - --webhook-bind-address=:10250
              env:
                - name: POSTGRES_CONNECTION_STRING
                  valueFrom:
                    secretKeyRef:
                      name: finops-operator-postgres-config
                      key: POSTGRES_CONNECTION_STRING
                - name: OPENCOST_CONNECTION_STRING
                  valueFrom:
                    secretKeyRef:
                      name: finops-operator-opencost-config
                      key: OPENCOST_CONNECTION_STRING
                - name: OPENCOST_DEPLOYMENT_NAME
                  value: opencost
                - name: OPENCOST_DEPLOYMENT_NAMESPACE
                  value: opencost
                - name: PROMETHEUS_URL # For CustomMeters.
                  valueFrom:
                    secretKeyRef:
                      name: finops-operator-prometheus-config
                      key: PROMETHEUS_URL
                      optional: true
                - name: OPERATOR_IMAGE # Collector image; the package is a runnable image.
                  value: registry.example.org/provider-finops/provider-finops:v0.1.0
                - name: IMAGE_PULL_SECRETS
                  value: "[]"
                - name: CLUSTER_ID
                  value: default
              ports: # Crossplane finds the first two by name.
                - name: webhook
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
