# client needs server, which is a chart with a values template.
components:
  - name: example.com/server
    provider: {name: example.com}
    resources:
      - {name: image, type: ociImage, access: {type: relativeOciReference, reference: "mirror/acme/app:1"}}
      - {name: chart, type: helmChart, input: {type: file, path: "${CHART}", mediaType: "${MEDIA_TYPE}"}}
      - name: values
        type: yaml
        labels: [{name: opendefense.cloud/helm/values-for, value: chart, signing: true}]
        input:
          type: utf8
          text: |
            image: {{ .OCIResources.image.Host }}/{{ .OCIResources.image.Repository }}
  - name: example.com/client
    provider: {name: example.com}
    componentReferences:
      - {name: server, componentName: example.com/server, version: "${VERSION}"}
    resources:
      - name: manifests
        type: kubernetesManifest
        input:
          type: utf8
          text: "{apiVersion: v1, kind: ConfigMap, metadata: {name: client}, data: {version: ${VERSION}}}"
