image:
  # The image of the controller, the collectors and the hook Jobs.
  repository: ghcr.io/provider-finops/provider-finops
  # Defaults to the chart's appVersion.
  tag: ""
# A different image for the collectors, with its tag.
collectorImage: ""
# Pull Secrets for all pods, including the collectors and hooks, such as [{name: registry}].
imagePullSecrets: []

# Scopes every database row. Clusters that share a database need different IDs.
# Do not change it after the first charge.
clusterID: default

database:
  # Secret in the release namespace with a libpq connection string.
  existingSecret: finops-operator-postgres-config
  # Key in that Secret.
  existingSecretKey: POSTGRES_CONNECTION_STRING
  # PostgreSQL schema. Defaults to the first schema of the search path.
  schema: ""
  # Secret to mount at /etc/finops/postgres in the controller and the collectors.
  # To verify a private CA, add sslmode=verify-full&sslrootcert=/etc/finops/postgres/ca.crt
  # to the connection string.
  tlsSecret: ""
  # "chart" or "external" confirms that postgresql.enabled is turned on or off in a cluster
  # that has Subscriptions. The data is not copied.
  switchTo: ""

postgresql:
  # Run one PostgreSQL pod, without backups, instead of using database.existingSecret.
  # Its volume and password outlive the release.
  enabled: false
  # The official image or a mirror of it. Another major version cannot read the volume.
  image: docker.io/library/postgres:15-bookworm
  # Size of the volume. It can only grow, and only if its StorageClass allows that.
  size: 10Gi
  # Defaults to the cluster's default StorageClass.
  storageClassName: ""
  # The pod's user and group. Set it to null where the cluster assigns one, as on OpenShift.
  userID: 999
  # Resources of PostgreSQL.
  resources:
    requests:
      cpu: 100m
      memory: 256Mi
    limits:
      memory: 1Gi

opencost:
  # Set to false to bill only fees and custom meters. This omits the allocation CostJob.
  enabled: true
  # OpenCost's base URL.
  url: http://opencost.opencost:9003
  # Secret with the URL, which replaces url. Use it if the URL has a password.
  existingSecret: ""
  # Key in that Secret.
  existingSecretKey: OPENCOST_CONNECTION_STRING
  # Secret with a bearer token under the key "token".
  tokenSecret: ""
  # Send the allocation collector's ServiceAccount token, as for kube-rbac-proxy.
  useServiceAccountToken: false
  # Secret with the CA of an HTTPS URL under the key "ca.crt".
  caSecret: ""
  # The Deployment to restart when prices change.
  deployment: opencost
  # Namespace of that Deployment. It must exist.
  namespace: opencost
  # Set to true if the multi-tenant operator manages OpenCost.
  tenantOperator: false

prometheus:
  # Base URL of the query API for CustomMeters, such as http://prometheus-operated.monitoring:9090.
  url: ""
  # Secret with the URL under the key "PROMETHEUS_URL", which replaces url. Use it if the
  # URL has a password.
  existingSecret: ""
  # Secret with a bearer token under the key "token".
  tokenSecret: ""
  # Send the ServiceAccount tokens of the controller and the meter collector.
  useServiceAccountToken: false
  # Secret with the CA of an HTTPS URL under the key "ca.crt".
  caSecret: ""
  # Request headers that are not secret, for example {X-Scope-OrgID: tenant}.
  headers: {}
  # Secret with one header per line under the key "headers", which replaces headers.
  headersSecret: ""
  # Region of Amazon Managed Service for Prometheus, to sign requests. The ServiceAccounts of
  # the controller and the meter collector need an AWS role.
  sigv4Region: ""

serviceAccountAnnotations:
  # For the controller, for example {eks.amazonaws.com/role-arn: "arn:aws:iam::111122223333:role/finops"}.
  controller: {}
  # For the meter collector.
  meters: {}
  # For the month close, which uploads to S3.
  monthClose: {}
  # For the import of a cloud's bill, which reads from S3.
  cloudCosts: {}

costJobs:
  allocations:
    # Disable it only to supply your own: without an allocation CostJob, hours become
    # final without usage.
    enabled: true
    # Any fields of a CostJob's spec except type, such as timeouts and resources.
    spec:
      interval: 1h
  charges:
    # Disable it only to supply your own charge CostJob.
    enabled: true
    # Any fields of a CostJob's spec except type.
    spec:
      interval: 1h
  meters:
    # Collects CustomMeters if prometheus.url or prometheus.existingSecret is set.
    enabled: true
    # Any fields of a CostJob's spec except type.
    spec:
      interval: 1h
  monthClose:
    # Closes each month, permanently, and delivers its statements.
    enabled: false
    # Any fields of a CostJob's spec except type. It needs monthClose.issuer.name. Start from
    # values-month-close.yaml, which also has drafts and a hold on totals that jump.
    spec:
      interval: 1h
  cloudCosts:
    # Imports a cloud's bill from a bucket.
    enabled: false
    # Any fields of a CostJob's spec except type. It needs cloudCosts.s3.
    spec:
      interval: 1h

billAllNamespaces:
  # Install an Offering at the PriceBook's rates, and a SubscriptionSet that subscribes every
  # namespace to it. It has the built-in meters or, without OpenCost, those of examples.meters.
  # Disabling it ends no Subscription.
  enabled: false
  # Limits the namespaces, for example {matchLabels: {finops.stakater.com/account: acme}}.
  namespaceSelector: {}

examples:
  # Without OpenCost, install the CustomMeters cpu, memory, storage and gpu. They need
  # prometheus.url, and outlive the release.
  meters: false
  # Install the PriceBook example-prices. Any other PriceBook takes over from it, and no
  # month closes on its rates.
  prices: false
# Run the collectors at the end of the installation instead of at the next full hour.
collectAfterInstall: false

certManager:
  # Issue the webhook certificate with cert-manager. Otherwise the chart generates
  # one, which is stable only if Helm can read the cluster (not under Argo CD).
  enabled: false
  # For example {kind: ClusterIssuer, name: internal-ca}. Defaults to a self-signed Issuer.
  issuerRef: {}

tenantIsolation:
  # Install the ValidatingAdmissionPolicies that restrict tenants.
  enabled: true
  # Reserve PriceBooks, Offerings, CostJobs and FinOpsProviders for the platform, and write
  # credentials only into the release namespace and costJobNamespaces. The second part also
  # applies without the policies. If false, any user who can create a CostJob gets the credentials.
  reservePricesAndCollectors: true
  # Further namespaces whose CostJobs get the database's credentials.
  costJobNamespaces: []

billingAPI:
  # Let tenants read their bills with "kubectl finops" and a kubeconfig. While none of
  # its pods is ready, no namespace in the cluster finishes deleting.
  enabled: false
  # Replicas of the billing API.
  replicaCount: 2
  # Container port of the billing API. 0 keeps the installed port, and otherwise means 10250.
  port: 0
  # Replaces database.existingSecret, for a read-only role or a standby.
  existingSecret: ""
  # Flags of the billing API, for example [--api-max-queries=8].
  extraArgs: []
  # Resources of the billing API.
  resources:
    requests:
      cpu: 50m
      memory: 64Mi
    limits:
      memory: 1Gi

ui:
  # Host the web page for people without kubectl. Needs billingAPI.enabled, and an API
  # server that accepts the tokens of your OIDC provider.
  enabled: false
  # The page's public address, such as https://bills.example.org or https://example.org/bills.
  url: ""
  # Replicas of the page.
  replicaCount: 2
  # Flags of the page, for example [--ui-sign-out-url=/oauth2/sign_out].
  extraArgs: []
  # Resources of the page.
  resources:
    requests:
      cpu: 10m
      memory: 32Mi
    limits:
      memory: 256Mi
  ingress:
    # Route ui.url to the Service finops-operator-ui.
    enabled: true
    # Defaults to the cluster's default IngressClass.
    className: ""
    # Annotations of the Ingress.
    annotations: {}
    # Secret with the certificate of ui.url. Defaults to the ingress controller's.
    tlsSecret: ""
  oauth2Proxy:
    # Sign users in with an oauth2-proxy sidecar. Disable it to use your own proxy.
    enabled: true
    # The sidecar's image, with its tag.
    image: quay.io/oauth2-proxy/oauth2-proxy:v7.15.1
    # The OIDC issuer that the API server trusts.
    issuerURL: ""
    # The OIDC client, which the API server must accept as an audience.
    clientID: ""
    # Secret with the keys "client-secret" and "cookie-secret" (16, 24 or 32 bytes).
    existingSecret: ""
    # Secret with the issuer's CA under the key "ca.crt".
    caSecret: ""
    # Scopes to request. Add the one with which your provider issues groups.
    scope: openid email profile offline_access
    # Age at which a session's ID token is renewed. Keep it below the token's lifetime.
    refresh: 2m
    # Flags of oauth2-proxy, for example [--cookie-expire=1h].
    extraArgs: []
    # Resources of the sidecar.
    resources:
      requests:
        cpu: 10m
        memory: 32Mi
      limits:
        memory: 256Mi

networkPolicy:
  # Limit egress to the default ports of DNS, the API server, PostgreSQL, OpenCost and
  # Prometheus, and to the ports of prometheus.url, costJobs.monthClose and costJobs.cloudCosts.
  enabled: false
  # Further egress rules, for example [{ports: [{port: 6432}]}].
  extraEgress: []

metrics:
  # Most accounts, and most budgets of Subscriptions, whose amounts are metrics. 0 exports
  # no amounts.
  maxAccounts: 1000

serviceMonitor:
  # Scrape the controller's metrics. Needs the CRDs of the Prometheus Operator.
  enabled: false
  # Labels by which your Prometheus selects ServiceMonitors.
  labels: {}
  # Scrape interval.
  interval: 1m

prometheusRule:
  # Install the suggested alerts. Needs the CRDs of the Prometheus Operator.
  enabled: false
  # Labels by which your Prometheus selects rules.
  labels: {}
  # Names of alerts to leave out.
  disabled: []
  # Alert when a larger share of the usage has no Subscription. System workloads
  # usually have none.
  maxUnclaimedRatio: 0.5

# With more replicas, the leader reconciles and all serve webhooks.
replicaCount: 1
# Container port of the webhooks. 0 keeps the installed port, and otherwise means 10250.
webhookPort: 0
# Controller flags, for example [--detect-parent-cycles].
extraArgs: []
# Variables of the controller and the billing API, for example [{name: SETTLE_DELAY, value: 10m}].
extraEnv: []
# Resources of the controller.
resources:
  requests:
    cpu: 100m
    memory: 128Mi
  limits:
    memory: 1Gi
# Annotations of the pods of the controller, the billing API and the page.
podAnnotations: {}
# The controller's affinity. With several replicas, use it to keep the webhooks
# available during a node failure.
affinity: {}
# Applies to the controller, the billing API, the page, PostgreSQL and the hook Jobs, but not to the collectors.
nodeSelector: {}
# Applies to the same pods as nodeSelector.
tolerations: []
# Applies to the same pods as nodeSelector.
priorityClassName: ""
