# The components and the index are in one registry, and the images in another.
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Registry
metadata: {name: site}
spec: {hostname: "${SITE}", plainHTTP: true}
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Registry
metadata: {name: mirror}
spec: {hostname: "${MIRROR}", plainHTTP: true, aliases: [upstream.example, vendor.example]}
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Target
metadata: {name: edge}
spec: {renderRegistryRef: {name: site}}
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: RegistryBinding
metadata: {name: mirror}
spec: {registryRef: {name: mirror}, targetRef: {name: edge}}
