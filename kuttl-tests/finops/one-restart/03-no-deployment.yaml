# With the Deployment missing, the document is written and the PriceBook reports a
# pending restart.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      kubectl get deployment opencost -n opencost -o yaml > "$LOGS/deployment.yaml"
      kubectl delete deployment opencost -n opencost --wait
      kubectl patch pricebook tariff -n prices --type=merge -p '{"spec":{"rates":{"cpuHour":"0.888"}}}'
