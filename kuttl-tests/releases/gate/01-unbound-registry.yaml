# db arrives, with an image on a host that no Registry of the Target serves. That host is
# the same server under another name, and the descriptor of a component stands in for the image.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      image=localhost:${REGISTRY#*:}/component-descriptors/example.com/image:1.0.0
      RESOURCES="$(manifests db:1.0.0), {name: server, type: ociImage, version: 1.0.0, access: {type: ociArtifact, imageReference: '$image'}}"
      push db:1.0.0
      scan second
