apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows profile/app 'wave canary=Soaking;wave production=Pending;' 'first has not applied the published index'
      fleet_runs 1.0.1 1.0.0
