# PostgreSQL and OpenCost connection settings. Keep real values out of Git.
apiVersion: v1
kind: Secret
metadata:
  name: finops-operator-postgres-config
  namespace: crossplane-system
stringData:
  POSTGRES_CONNECTION_STRING: postgres://finops:change-me@postgres.databases:5432/finops?sslmode=require
---
apiVersion: v1
kind: Secret
metadata:
  name: finops-operator-opencost-config
  namespace: crossplane-system
stringData:
  OPENCOST_CONNECTION_STRING: http://opencost.opencost:9003
