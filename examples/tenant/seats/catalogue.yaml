# What a Tenant's spec.seats is billed by. The Offering is ready once the active
# PriceBook has a rate per seat and hour:
#
#   customRates: [{meter: seats, price: "0.036"}]
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: seats
spec:
  displayName: User seats
  unit: Seat-Hours
  declared: {}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: seats
  namespace: catalogue
spec:
  pricing:
    customMeters:
      - name: seats
