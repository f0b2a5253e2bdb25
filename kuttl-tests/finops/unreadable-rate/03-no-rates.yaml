# Omitting rates is an error, whereas an empty object is valid.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      kubectl patch pricebook tariff -n prices --type=json -p '[{"op":"remove","path":"/spec/rates"}]'
