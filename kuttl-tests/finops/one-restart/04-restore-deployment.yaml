apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      sed '/resourceVersion:/d; /uid:/d; /restartedAt:/d' "$LOGS/deployment.yaml" | kubectl create -f -
