# The first meter run fails and reports that, and the second catches up.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=acme
      "$HARNESS" time 2031-03-03T11:00:00Z
      "$HARNESS" prometheus down
      rejected storage "$HARNESS" costjob finops-operator-system/meters-hourly
      "$HARNESS" prometheus up
      for job in meters allocations charges; do "$HARNESS" costjob finops-operator-system/$job-hourly; done
