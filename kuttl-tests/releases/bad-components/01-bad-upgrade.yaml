# An upgrade to a bad version keeps the published one, and a fixed dependency unblocks its consumer.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      deliver archive:1.0.1
      RESOURCES="{name: manifests, type: kubernetesManifest, input: {type: utf8, text: 'kind: [unclosed'}}"
      push good:2.0.0
      scan second
      release good good:2.0.0 'targetNamespace: good'
