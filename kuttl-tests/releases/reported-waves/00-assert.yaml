apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows release/app Published=True Ready=False/WaitingForHealth
      fleet_runs 1.0.0 1.0.0
