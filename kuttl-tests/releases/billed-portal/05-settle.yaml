# At 12:00, acme has paid for the hours that end at 09:20, 10:20, 11:20 and 12:20, and
# globex for the one that ends at 11:30.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/portal.sh"
      "$HARNESS" next-hour
      guide 'Read the bills'
