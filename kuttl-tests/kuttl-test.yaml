# Shared kuttl settings. "make e2e" runs each test case in its own cluster. The
# timeout is generous for busy machines; only failing steps reach it.
apiVersion: kuttl.dev/v1beta1
kind: TestSuite
metadata:
  name: provider-finops
timeout: 300
parallel: 1
