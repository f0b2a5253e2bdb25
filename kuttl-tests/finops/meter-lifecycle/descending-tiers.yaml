apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: tiers, namespace: catalogue}
spec:
  pricing:
    customMeters:
      - name: seats
        monthly:
          tiers:
            mode: Graduated
            steps: [{upTo: "100", factorMilli: 1000}, {upTo: "10", factorMilli: 900}, {factorMilli: 800}]
