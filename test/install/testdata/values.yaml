image:
  repository: registry.example.org:5000/finops
  tag: "1.10"
imagePullSecrets: [{name: registry}]
clusterID: 'eu: "west" #1'
database:
  existingSecret: db-app
  existingSecretKey: uri
  schema: billing
  tlsSecret: db-ca
opencost:
  url: https://opencost.example.org
  tokenSecret: opencost-token
  caSecret: opencost-ca
  tenantOperator: true
costJobs:
  allocations:
    spec:
      interval: 6h
      resources: {limits: {memory: 1Gi}}
  charges:
    enabled: false
certManager:
  enabled: true
  issuerRef: {kind: ClusterIssuer, name: internal}
tenantIsolation:
  enabled: false
networkPolicy:
  enabled: true
  extraEgress: [{ports: [{port: 6432}]}]
serviceMonitor:
  enabled: true
  labels: {release: prometheus}
prometheusRule:
  enabled: true
  disabled: [FinOpsUsageUnclaimed]
replicaCount: 2
extraArgs: [--detect-parent-cycles]
extraEnv: [{name: SETTLE_DELAY, value: 10m}]
nodeSelector: {pool: system}
