apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows profile/app 'wave canary=Soaking;wave production=Pending;' promote-wave=production@
      fleet_runs 1.0.2 1.0.1
