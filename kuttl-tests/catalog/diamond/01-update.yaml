# A new version of left ends the conflict. solvable cannot use it and keeps its lock.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      push left:1.1.0 base:^2.0.0
      scan second
