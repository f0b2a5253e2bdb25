apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      # Removing a plan from the Composition affects every Tenant on it.
      kubectl patch compositions.apiextensions.crossplane.io tenant --type=json -p '[{"op":"remove","path":"/spec/pipeline/0/input/resources/0"}]'
    timeout: 60
