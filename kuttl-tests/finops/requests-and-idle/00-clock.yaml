# Bill by request and share idle cost over the last four hours of March. Hours 20 to 23
# replay the recordings of hours 07, 09, 10 and 11.
#
# This test case advances the clock, so it needs "harness e2e".
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: '"$HARNESS" time 2031-03-31T20:20:00Z'
