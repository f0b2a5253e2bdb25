# A service and its dependencies. They are stand-ins that run no containers, so the
# example needs no images.
components:
  - name: example.com/cert-manager
    version: 1.15.0
    provider: {name: example.com}
    labels:
      - {name: ocm.software/solar/layer, value: infrastructure, signing: true}
    resources:
      - name: manifests
        type: kubernetesManifest
        input: {type: file, path: cert-manager.yaml}

  - name: example.com/common-config
    version: 1.0.3
    provider: {name: example.com}
    resources:
      - name: manifests
        type: kubernetesManifest
        input: {type: file, path: common-config.yaml}

  - name: example.com/postgresql
    version: 16.4.0
    provider: {name: example.com}
    componentReferences:
      - name: common-config
        componentName: example.com/common-config
        version: 1.0.3
        labels:
          - {name: ocm.software/solar/version-constraint, value: ^1.0.0, signing: true}
    resources:
      - name: chart
        type: helmChart
        input: {type: helm, path: postgresql}
      - name: values
        type: yaml
        labels:
          - {name: opendefense.cloud/helm/values-for, value: chart, signing: true}
        input: {type: file, path: postgresql-values.yaml.tpl}

  - name: example.com/platform-service
    version: 2.3.0
    provider: {name: example.com}
    componentReferences:
      # OCM tools transfer the exact version. The catalog accepts the label's range.
      - name: cert-manager
        componentName: example.com/cert-manager
        version: 1.15.0
        labels:
          - {name: ocm.software/solar/version-constraint, value: ^1.15.0, signing: true}
          - {name: ocm.software/solar/cluster-wide, value: true, signing: true}
      - name: common-config
        componentName: example.com/common-config
        version: 1.0.3
        labels:
          - {name: ocm.software/solar/version-constraint, value: ~1.0.3, signing: true}
      - name: database
        componentName: example.com/postgresql
        version: 16.4.0
        labels:
          - {name: ocm.software/solar/version-constraint, value: ~16.4, signing: true}
    resources:
      - name: manifests
        type: kubernetesManifest
        input: {type: dir, path: platform-service}
