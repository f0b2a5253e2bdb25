# These add an image, a held-back version and an unresolved one to examples/catalog.
components:
  - name: example.com/common-config
    version: 1.1.0
    provider: {name: example.com}

  - name: example.com/reports
    version: 1.0.0
    provider: {name: example.com}
    componentReferences:
      - name: theme
        componentName: example.com/theme
        version: 1.0.0
      - name: common-config
        componentName: example.com/common-config
        version: 1.0.3
        labels:
          - {name: ocm.software/solar/version-constraint, value: ^1.0.0, signing: true}
    resources:
      - name: manifests
        type: kubernetesManifest
        input:
          type: utf8
          text: |
            apiVersion: v1
            kind: Pod
            metadata: {name: reports}
            spec:
              containers: [{name: reports, image: "example.com/common-config:1.0.3"}]
      # Any manifest in the registry can stand in for an image.
      - name: image
        type: ociImage
        access: {type: relativeOciReference, reference: "components/component-descriptors/example.com/common-config:1.0.3"}

  - name: example.com/theme
    version: 1.0.0
    provider: {name: example.com}
    componentReferences:
      - name: common-config
        componentName: example.com/common-config
        version: 1.0.3

  - name: example.com/broken
    version: 1.0.0
    provider: {name: example.com}
    componentReferences:
      - name: absent
        componentName: example.com/absent
        version: 1.0.0
      - name: self
        componentName: example.com/broken
        version: 1.0.0
