# A cycle is reported on its members and on the Registry. Other components are unaffected.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      push first:1.0.0 second:^1.0.0
      push second:1.0.0 first:^1.0.0 lib:^1.0.0
      push lib:1.0.0
      push app:1.0.0 lib:^1.0.0
      scan first
