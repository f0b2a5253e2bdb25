# Namespaces for the platform team, its Offerings and one tenant.
apiVersion: v1
kind: Namespace
metadata:
  name: finops-operator-system
  labels:
    # As in the install manifests. Without these, kubectl apply would remove them.
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/enforce-version: latest
---
apiVersion: v1
kind: Namespace
metadata:
  name: catalogue
---
apiVersion: v1
kind: Namespace
metadata:
  name: acme
  labels:
    # Charges are grouped by this label's value at the time of the charge.
    stakater.com/tenant: acme
    # For the selector of a BillingAccount. Only the platform can set this label.
    finops.stakater.com/account: acme
