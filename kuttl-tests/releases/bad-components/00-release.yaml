# A bad archive or values template fails only the Releases that need it.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      deliver good:1.0.0
      deliver consumer:1.0.0 archive:^1.0.0
      printf '\037\213truncated' > "$LOGS/archive.tgz"
      RESOURCES="{name: manifests, type: kubernetesManifest, input: {type: file, path: '$LOGS/archive.tgz', mediaType: application/x-tar+gzip}}"
      push archive:1.0.0
      RESOURCES="{name: chart, type: helmChart, input: {type: helm, path: '$EXAMPLES/catalog/base/postgresql'}},
        {name: values, type: yaml, labels: [{name: opendefense.cloud/helm/values-for, value: chart}], input: {type: utf8, text: 'a: {{ .Unknown }}'}}"
      push template:1.0.0
      scan first
      target edge
      for name in archive consumer template good; do
        deploy $name $name:1.0.0 "targetNamespace: $name"
      done
