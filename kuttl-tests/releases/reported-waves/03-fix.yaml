# A newer patch starts at the first wave again. The second never gets the unhealthy one.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      deliver lib:1.0.2
      scan third
