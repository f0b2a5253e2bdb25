// Package rights compares an API server's audit log with RBAC roles.
//
// Deprecated: The comparison is internal to "harness e2e".
package rights

import "github.com/provider-finops/provider-finops/cluster/internal/rbacaudit"

type (
	// A Permission is a verb on a resource for a ServiceAccount, in any namespace.
	Permission = rbacaudit.Permission

	// Right is an alias of Permission.
	Right = Permission

	// A Record summarizes the requests of ServiceAccounts.
	Record = rbacaudit.Record

	// Granted holds the permissions and ServiceAccounts of roles, by role name.
	Granted = rbacaudit.Granted
)

// Read reads an API server's audit log.
func Read(file string) (Record, error) { return rbacaudit.Read(file) }

// Grants parses a JSON list of Roles, ClusterRoles and their bindings.
func Grants(list []byte) (Granted, error) { return rbacaudit.Grants(list) }
