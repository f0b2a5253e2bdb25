components:
  # The chart with a values template, which covers its hook but not its subchart.
  - name: example.com/proxy
    version: 1.0.0
    provider: example.com
    resources:
      - {name: chart, type: helmChart, input: {type: helm, path: chart}}
      - {name: gateway, type: ociImage, access: {type: ociArtifact, imageReference: "upstream.example/acme/gateway:1.0"}}
      - {name: migrate, type: ociImage, access: {type: ociArtifact, imageReference: "upstream.example/acme/migrate:2"}}
      - {name: cache, type: ociImage, access: {type: ociArtifact, imageReference: "vendor.example/cache:7"}}
      - name: values
        type: yaml
        labels: [{name: opendefense.cloud/helm/values-for, value: chart, signing: true}]
        input:
          type: utf8
          text: |
            registry: {{ .OCIResources.gateway.Host }}
            greeting: from-template

  - name: example.com/shop
    version: 1.0.0
    provider: example.com
    componentReferences:
      - {name: proxy, componentName: example.com/proxy, version: 1.0.0}
    resources:
      - {name: manifests, type: kubernetesManifest, input: {type: file, path: shop.yaml}}
      - {name: db16, type: ociImage, access: {type: ociArtifact, imageReference: "upstream.example/acme/db:16"}}
      - {name: db17, type: ociImage, access: {type: ociArtifact, imageReference: "upstream.example/acme/db:17"}}
