package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/provider-finops/provider-finops/cluster/internal/rbacaudit"
	"github.com/provider-finops/provider-finops/cluster/product"
)

// expectedUnused lists required permissions that control plane test cases do not exercise.
var expectedUnused = []string{
	// Needed with the OwnerReferencesPermissionEnforcement admission plugin, which is off here.
	"finops-operator-manager-role: update costjobs/finalizers.finops.stakater.com",
	// Annotates a CostJob that has a non-standard interval with the resolved value.
	"finops-operator-manager-role: patch costjobs.finops.stakater.com",
	// Used when the connection string changes.
	"finops-operator-manager-role: update secrets",
	// Used for metrics scrapes, which the node suite tests.
	"finops-operator-metrics-auth-role: create subjectaccessreviews.authorization.k8s.io",
	"finops-operator-metrics-auth-role: create tokenreviews.authentication.k8s.io",
}

// rbacAudit accumulates the provider's API requests across test cases.
type rbacAudit struct {
	mu      sync.Mutex
	record  rbacaudit.Record
	granted rbacaudit.Granted
}

// check records a test case's audit log and returns an error if RBAC denied a request.
func (a *rbacAudit) check(auditLog string) error {
	record, err := rbacaudit.Read(auditLog)
	if err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.record.Add(record)
	return deniedRequests(record)
}

// loadGrants reads the installed roles once. Call it before a test case adds its own.
func (a *rbacAudit) loadGrants(ctx context.Context, kubectl product.Kubectl) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.granted != nil {
		return nil
	}
	list, err := kubectl.Run(ctx, "get", "clusterroles,clusterrolebindings,roles,rolebindings", "--all-namespaces", "--output=json")
	if err != nil {
		return err
	}
	a.granted, err = rbacaudit.Grants([]byte(list))
	return err
}

func deniedRequests(record rbacaudit.Record) error {
	if len(record.Refused) > 0 {
		return fmt.Errorf("RBAC denied requests by the provider:\n  %s", strings.Join(record.Refused, "\n  "))
	}
	return nil
}

// unused returns an error if a role grants a permission that no test case used.
// The target-reader role is exempt because users define its scope.
func (a *rbacAudit) unused() error {
	unused := a.granted.Unused(a.record, func(role string) bool {
		return strings.HasPrefix(role, "finops-operator-") && !strings.Contains(role, "target-reader")
	})
	unused = slices.DeleteFunc(unused, func(permission string) bool { return slices.Contains(expectedUnused, permission) })
	if len(unused) > 0 {
		return fmt.Errorf("cluster/install/access grants permissions that no test case uses:\n  %s", strings.Join(unused, "\n  "))
	}
	return nil
}
