# The image of the controller, the collectors and the hook Jobs.
image:
  repository: ghcr.io/provider-finops/provider-finops
  # Defaults to the chart's appVersion.
  tag: ""
# A different image for the collectors, with its tag.
collectorImage: ""
# For example [{name: registry}].
imagePullSecrets: []

# Scopes every database row. Clusters that share a database need different IDs.
# Do not change it after the first charge.
clusterID: default

database:
  # Secret in the release namespace with a libpq connection string.
  existingSecret: finops-operator-postgres-config
  existingSecretKey: POSTGRES_CONNECTION_STRING
  # PostgreSQL schema. Defaults to the first schema of the search path.
  schema: ""
  # Secret to mount at /etc/finops/postgres in the controller and the collectors.
  # Refer to it in the connection string: sslrootcert=/etc/finops/postgres/ca.crt.
  tlsSecret: ""

opencost:
  url: http://opencost.opencost:9003
  # Secret with the URL, which replaces url. Use it if the URL has a password.
  existingSecret: ""
  existingSecretKey: OPENCOST_CONNECTION_STRING
  # Secret with a bearer token under the key "token".
  tokenSecret: ""
  # Send the allocation collector's ServiceAccount token, as for kube-rbac-proxy.
  useServiceAccountToken: false
  # Secret with the CA of an HTTPS URL under the key "ca.crt".
  caSecret: ""
  # The Deployment to restart when prices change. Its namespace must exist.
  deployment: opencost
  namespace: opencost
  # Set to true if the multi-tenant operator manages OpenCost.
  tenantOperator: false

# Each spec accepts the fields of a CostJob's spec, except type. Disable a CostJob only
# to supply your own: without an allocation CostJob, hours become final without usage.
costJobs:
  allocations:
    enabled: true
    spec:
      interval: 1h
  charges:
    enabled: true
    spec:
      interval: 1h

certManager:
  # Issue the webhook certificate with cert-manager. Otherwise the chart generates
  # one, which is stable only if Helm can read the cluster (not under Argo CD).
  enabled: false
  # For example {kind: ClusterIssuer, name: internal-ca}. Defaults to a self-signed Issuer.
  issuerRef: {}

tenantIsolation:
  # Install the ValidatingAdmissionPolicies that restrict tenants' Subscriptions.
  enabled: true

billingAPI:
  # Let tenants read their bills with "kubectl finops" and a kubeconfig. While none of
  # its pods is ready, no namespace in the cluster finishes deleting.
  enabled: false
  replicaCount: 2
  # Replaces database.existingSecret, for a read-only role or a standby.
  existingSecret: ""
  # For example [--api-max-queries=8]. The pods also get extraEnv, podAnnotations,
  # nodeSelector, tolerations and priorityClassName.
  extraArgs: []
  resources:
    requests:
      cpu: 50m
      memory: 64Mi
    limits:
      memory: 1Gi

networkPolicy:
  # Limit egress to the default ports of DNS, the API server, PostgreSQL and OpenCost.
  enabled: false
  # Further egress rules, for example [{ports: [{port: 6432}]}].
  extraEgress: []

# serviceMonitor and prometheusRule need the CRDs of the Prometheus Operator.
serviceMonitor:
  enabled: false
  labels: {}
  interval: 1m

prometheusRule:
  enabled: false
  labels: {}
  # Names of alerts to leave out.
  disabled: []
  # Alert when a larger share of the usage has no Subscription. System workloads
  # usually have none.
  maxUnclaimedRatio: 0.5

# With more replicas, the leader reconciles and all serve webhooks.
replicaCount: 1
# Controller flags, for example [--detect-parent-cycles].
extraArgs: []
# Controller variables, for example [{name: SETTLE_DELAY, value: 10m}].
extraEnv: []
resources:
  requests:
    cpu: 100m
    memory: 128Mi
  limits:
    memory: 1Gi
podAnnotations: {}
affinity: {}
# These three also apply to the hook Jobs, but not to the collectors.
nodeSelector: {}
tolerations: []
priorityClassName: ""
