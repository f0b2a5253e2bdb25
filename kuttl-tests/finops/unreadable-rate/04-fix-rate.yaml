apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      kubectl patch pricebook tariff -n prices --type=merge -p '{"spec":{"rates":{"cpuHour":"0.6"}}}'
