# The pending pods start once the image is available.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: ctr --address=${CONTAINERD} --namespace=k8s.io images tag docker.io/library/${IMAGE} finops.test/late:1
