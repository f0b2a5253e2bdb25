# Two tenants of one component.
apiVersion: v1
kind: Namespace
metadata:
  name: acme
  labels: {stakater.com/tenant: acme}
---
apiVersion: v1
kind: Namespace
metadata:
  name: globex
  labels: {stakater.com/tenant: globex}
---
# Lets their Releases use the versions and Targets in the namespace catalog.
apiVersion: solar.opendefense.cloud/v1alpha1
kind: ReferenceGrant
metadata:
  name: tenants
  namespace: catalog
spec:
  from:
    - {group: solar.opendefense.cloud, kind: Release, namespace: acme}
    - {group: solar.opendefense.cloud, kind: ReleaseBinding, namespace: acme}
    - {group: solar.opendefense.cloud, kind: Release, namespace: globex}
    - {group: solar.opendefense.cloud, kind: ReleaseBinding, namespace: globex}
  to:
    - {group: solar.opendefense.cloud, kind: ComponentVersion}
    - {group: solar.opendefense.cloud, kind: Target}
---
apiVersion: platform.example.org/v1
kind: Portal
metadata:
  name: portal
  namespace: acme
spec:
  version: 2.3.0
---
apiVersion: platform.example.org/v1
kind: Portal
metadata:
  name: portal
  namespace: globex
spec:
  version: 2.4.0
