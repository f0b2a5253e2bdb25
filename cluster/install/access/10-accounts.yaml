# The controller's ServiceAccount, and the default for collector pods.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: finops-operator-controller-manager
  namespace: finops-operator-system
---
# Least-privilege ServiceAccounts for the collectors. Select one with the
# finops.stakater.com/service-account annotation on a CostJob.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: finops-operator-allocation-runner
  namespace: finops-operator-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: finops-operator-charge-runner
  namespace: finops-operator-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: finops-operator-meter-runner
  namespace: finops-operator-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: finops-operator-close-runner
  namespace: finops-operator-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: finops-operator-cloud-runner
  namespace: finops-operator-system
