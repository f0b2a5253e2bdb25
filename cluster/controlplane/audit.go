package controlplane

// AuditLog is the name of the API server's audit log in the log directory.
const AuditLog = "audit.log"

// auditPolicy logs only requests by ServiceAccounts in the providers' namespaces.
// Watches are logged as soon as they start.
const auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: Metadata
    userGroups: ["system:serviceaccounts:finops-operator-system", "system:serviceaccounts:solar-system"]
  - level: None
`
