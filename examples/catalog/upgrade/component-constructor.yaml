# The next version of the service. It needs the cert-manager of ../patch.
components:
  - name: example.com/platform-service
    version: 2.4.0
    provider: {name: example.com}
    componentReferences:
      - name: cert-manager
        componentName: example.com/cert-manager
        version: 1.15.1
        labels:
          - {name: ocm.software/solar/version-constraint, value: ^1.15.1, signing: true}
          - {name: ocm.software/solar/cluster-wide, value: true, signing: true}
      - name: database
        componentName: example.com/postgresql
        version: 16.4.0
        labels:
          - {name: ocm.software/solar/version-constraint, value: ~16.4, signing: true}
    resources:
      - name: manifests
        type: kubernetesManifest
        input: {type: file, path: config.yaml}
