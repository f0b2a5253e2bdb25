{apiVersion: v1, kind: Namespace, metadata: {name: catalog}}
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Registry
metadata: {name: site, namespace: catalog}
spec:
  {hostname: registry.test, subPath: components, plainHTTP: true, scanInterval: 1h, targetPullSecretName: pull}
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Target
metadata: {name: edge-1, namespace: catalog, labels: {fleet: edge}}
spec:
  renderRegistryRef: {name: site}
  userdata: {region: north}
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Target
metadata: {name: edge-2, namespace: catalog, labels: {fleet: edge}}
spec:
  renderRegistryRef: {name: site}
  fluxNamespace: flux
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: RegistryBinding
metadata: {name: site, namespace: catalog}
spec:
  registryRef: {name: site}
  targetSelector: {matchLabels: {fleet: edge}}
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Release
metadata: {name: portal, namespace: catalog}
spec:
  componentVersionRef: {name: example-com-platform-service-2-3-0-4f8b147d}
  targetNamespace: acme
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Profile
metadata: {name: portal, namespace: catalog}
spec:
  releaseRef: {name: portal}
  targetSelector: {matchLabels: {fleet: edge}}
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Release
metadata: {name: reports, namespace: catalog}
spec:
  componentVersionRef: {name: example-com-reports-1-0-0-7901a7c9}
  targetNamespace: globex
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: ReleaseBinding
metadata: {name: reports, namespace: catalog}
spec:
  releaseRef: {name: reports}
  targetRef: {name: edge-1}
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Release
metadata: {name: database, namespace: catalog}
spec:
  componentVersionRef: {name: example-com-postgresql-16-4-0-7b447560}
  targetNamespace: acme-labs
  values: {replicas: 2, storage: {size: 10Gi}}
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: ReleaseBinding
metadata: {name: database, namespace: catalog}
spec:
  releaseRef: {name: database}
  targetRef: {name: edge-2}
