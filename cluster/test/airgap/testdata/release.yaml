apiVersion: solar.opendefense.cloud/v1alpha1
kind: Release
metadata: {name: "${NAME}"}
spec:
  componentVersionRef: {name: "${VERSION}"}
  targetNamespace: "${NAME}"
  values: ${VALUES}
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: ReleaseBinding
metadata: {name: "${NAME}"}
spec: {releaseRef: {name: "${NAME}"}, targetRef: {name: edge}}
