apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows profile/app RolloutComplete=True/Complete
      fleet_runs 1.0.1 1.0.1
      published() { date -d "$(get "target/$1" '{.status.index.releases[0].since}')" +%s; }
      test $(($(published second) - $(published first))) -ge 5
