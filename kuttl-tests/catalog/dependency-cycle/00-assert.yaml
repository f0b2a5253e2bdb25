apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      for member in first:1.0.0 second:1.0.0; do
        has $member Ready=False 'revision=;' CyclicDependency=True example.com/first example.com/second
      done
      has app:1.0.0 Ready=True
      contains "$(kubectl get registry/local -n "$NAMESPACE" -o 'jsonpath={.status.problems[*].message}')" \
        'example.com/first:1.0.0 -> example.com/second:1.0.0 -> example.com/first:1.0.0'
