# Worsens the re-rated terms of storage.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: services, namespace: offerings}
spec:
  pricing:
    customMeters:
      - name: storage
        monthly:
          scope: Account
          included: "5"
          tiers: {mode: Graduated, steps: [{upTo: "150", factorMilli: 1000}, {factorMilli: 900}]}
      - name: api-calls
        margins: {factorMilli: 1100}
        monthly:
          roundUpTo: "1000"
          tiers: {mode: Volume, steps: [{upTo: "5000", factorMilli: 1000}, {factorMilli: 750}]}
