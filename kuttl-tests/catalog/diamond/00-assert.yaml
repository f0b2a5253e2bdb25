apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      has left:1.0.0 Ready=True 'locks example.com/base:1.3.0;'
      has solvable:1.0.0 Ready=True 'locks example.com/base:1.2.5;'
      has unsolvable:1.0.0 Ready=False 'revision=;' DependencyConflict=True/NoCommonVersion \
        example.com/base example.com/left ^1.1.0 example.com/modern ^2.0.0
