apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows profile/app 'wave canary=Done;wave production=Soaking;'
      fleet_runs 1.0.2 1.0.2
      equal $(($(cat "$LOGS/indexes") + 1)) "$(get target/second '{.status.bootstrapVersion}')"
