apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      has lib:1.1.0 Ready=False SourceAvailable=False/RemovedFromRegistry
      has app:1.0.0 Ready=False ClosureResolved=False/LockedVersionRemoved 'locks example.com/lib:1.1.0;'
