# Two dependencies share the component base. left and right accept a common version,
# which is not the newest that left accepts. left and modern have none in common.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      push base:1.2.5
      push base:1.3.0
      push base:2.0.0
      push left:1.0.0 base:^1.1.0
      push right:1.0.0 base:~1.2.0
      push modern:1.0.0 base:^2.0.0
      push solvable:1.0.0 left:^1.0.0 right:^1.0.0
      push unsolvable:1.0.0 left:^1.0.0 modern:^1.0.0
      scan first
