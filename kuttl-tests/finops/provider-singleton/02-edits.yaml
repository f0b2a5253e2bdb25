# Updates are validated too, and a valid update takes effect.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      if kubectl patch finopsprovider default --type=merge -p '{"spec":{"onpremoptions":{}}}'; then exit 1; fi
      kubectl patch finopsprovider default --type=merge -p '{"spec":{"azureoptions":null,"onpremoptions":{}}}'
