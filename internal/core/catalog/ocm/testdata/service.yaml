meta: {schemaVersion: v2}
component:
  name: opendefense.cloud/my-platform-service
  version: 2.3.0
  provider: opendefense.cloud
  labels:
  - {name: ocm.software/solar/layer, value: application, signing: true}
  repositoryContexts: []
  sources: []
  componentReferences:
  - name: cert-manager
    componentName: opendefense.cloud/cert-manager
    version: 1.15.0
    labels:
    - {name: ocm.software/solar/version-constraint, value: ^1.15.0, signing: true}
    - {name: ocm.software/solar/cluster-wide, value: "true", signing: true}
  - name: database
    componentName: opendefense.cloud/postgresql
    version: 16.4.0
    labels:
    - {name: ocm.software/solar/version-constraint, value: ~16.4, signing: true}
  - name: common-config
    componentName: opendefense.cloud/common-config
    version: 1.0.3
  resources:
  - name: manifests
    version: 2.3.0
    type: kubernetesManifest
    relation: local
    access: {type: localBlob, localReference: "sha256:bed1967f0686d9a72af44cb4ff4aa90a42c900c326b0809d5978dce264daa892", mediaType: application/x-yaml}
    digest: {hashAlgorithm: SHA-256, normalisationAlgorithm: genericBlobDigest/v1, value: bed1967f0686d9a72af44cb4ff4aa90a42c900c326b0809d5978dce264daa892}
  - name: app-image
    version: 2.3.0
    type: ociImage
    relation: external
    access: {type: relativeOciReference, reference: "opendefensecloud/my-platform-service:2.3.0"}
