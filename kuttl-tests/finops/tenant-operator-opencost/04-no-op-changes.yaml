# Switching to on-premises needs no patch or restart. The remaining cloud settings
# are reported.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      kubectl get deployment opencost -n opencost -o jsonpath='{.spec.template.metadata.annotations}' > "$LOGS/restarted-before"
      kubectl patch finopsprovider default --type=merge -p '{"spec":{"awsoptions":null,"onpremoptions":{}}}'
