# Follow "Add a custom meter", and also bill GPUs by model and a declared size. The
# rates of SSDs and CPU change at 10:00. series.txt describes the usage.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=acme
      "$HARNESS" prometheus load series.txt
      has_lines "$(kubectl finops meter try -f "$EXAMPLES/meters/storage.yaml" --period 2031-03-03T07)" \
        '^storage +acme +ssd +744 +GiB-Hours$' '^storage +TOTAL +744 +GiB-Hours$'

      (cd "$EXAMPLES" && kubectl apply -f quickstart/00-namespaces.yaml -f collectors -f meters/plan/costjob.yaml \
        -f meters/storage.yaml -f meters/gpu.yaml -f meters/database-storage.yaml)
      kubectl wait custommeter storage --for=condition=Ready --timeout=240s
      kubectl apply -f given.yaml
