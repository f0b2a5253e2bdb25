apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows release/shop Ready=True
      shows release/blog Ready=True
      runs edge a/db:1.0.0 a/shop:1.0.0 b/blog:1.0.0 b/db:2.0.0 operator/operator:1.15.0
      equal 'blog:1.0.0 db:1.0.0 db:2.0.0 operator:1.15.0 shop:1.0.0' "$(tasks)"
