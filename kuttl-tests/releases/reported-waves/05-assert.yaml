apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows profile/app Ready=True RolloutComplete=True/Complete
      shows release/app Ready=True 'first=Healthy;' 'second=Healthy;'
