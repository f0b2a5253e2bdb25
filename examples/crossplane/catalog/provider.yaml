# The package's entrypoint selects --mode=catalog.
apiVersion: pkg.crossplane.io/v1beta1
kind: DeploymentRuntimeConfig
metadata:
  name: provider-solar
spec:
  serviceAccountTemplate:
    metadata:
      name: provider-solar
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
---
apiVersion: pkg.crossplane.io/v1
kind: Provider
metadata:
  name: provider-solar
spec:
  package: registry.example.org/provider-finops/provider-solar:v0.1.0
  runtimeConfigRef:
    name: provider-solar
---
# The controllers start only once all kinds are active.
apiVersion: apiextensions.crossplane.io/v1alpha1
kind: ManagedResourceActivationPolicy
metadata:
  name: provider-solar
spec:
  activate:
    - "*.solar.opendefense.cloud"
