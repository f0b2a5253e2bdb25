# A patch of one dependency. Its consumers are not published again.
components:
  - name: example.com/cert-manager
    version: 1.15.1
    provider: {name: example.com}
    labels:
      - {name: ocm.software/solar/layer, value: infrastructure, signing: true}
    resources:
      - name: manifests
        type: kubernetesManifest
        input: {type: file, path: cert-manager.yaml}
