apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      has unsolvable:1.0.0 Ready=True 'locks example.com/left:1.1.0;' 'locks example.com/base:2.0.0;'
      has solvable:1.0.0 Ready=True 'locks example.com/left:1.0.0;' 'revision=1;'
