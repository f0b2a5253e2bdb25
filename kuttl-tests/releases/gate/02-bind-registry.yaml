apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      apply Registry images "hostname: 'localhost:${REGISTRY#*:}', plainHTTP: true"
      apply RegistryBinding images 'registryRef: {name: images}, targetRef: {name: edge}'
