# A Target that no longer matches loses the Release and its dependency, without a wave.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      kubectl patch profile/app -n "$NAMESPACE" --type=merge -p 'spec: {targetSelector: {matchLabels: {wave: canary}}}'
