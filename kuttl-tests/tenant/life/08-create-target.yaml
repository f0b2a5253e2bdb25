apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"
      kubectl create deployment web --image=nginx -n shop
      next_hour
    timeout: 60
