apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows profile/app RolloutComplete=False/WaitingForWave 'wave production=Pending;' 'first reports healthy: false'
      shows release/app 'first=Applied;' 'second=Gated;'
      fleet_runs 1.0.1 1.0.0
