package store

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// RecordedNamespaces returns the namespaces of the scope in which a Subscription in scope
// was ever recorded. It returns none for the whole cluster.
func (s *Snapshot) RecordedNamespaces(ctx context.Context) ([]string, error) {
	if s.Scope.All() {
		return nil, nil
	}
	return postgres.All[string](ctx, s.Tx, s.Query("the namespaces", `
		SELECT namespace FROM subscriptions
		 WHERE cluster_id = @cluster_id AND namespace = ANY (@namespaces) AND (@owned::uuid[] IS NULL OR uid = ANY (@owned))
		 GROUP BY namespace`, nil))
}

// CheckNamespaces is [Scope.Check] for the recorded namespaces.
func (s *Snapshot) CheckNamespaces(ctx context.Context, warn func(string)) error {
	recorded, err := s.RecordedNamespaces(ctx)
	if err != nil {
		return err
	}
	return s.Scope.Check(recorded, warn)
}

// Check keeps a wrong namespace from reading as a zero bill. If none of the scope's
// namespaces is among the recorded ones or known to exist, it returns ErrNotFound.
// Otherwise it passes those without a Subscription to warn, which may be nil. The text
// depends on nothing outside the scope, so tenants may see it.
func (s Scope) Check(recorded []string, warn func(string)) error {
	missing := slices.DeleteFunc(slices.Clone(s.Namespaces), func(name string) bool { return slices.Contains(recorded, name) })
	if len(missing) == 0 {
		return nil
	}
	const cause = "no Subscription was ever recorded there; select the namespace of the Subscription, not a tenant or the namespace of its workloads"
	names := strings.Join(missing, ", ")
	if len(recorded) == 0 && s.NamespaceUIDs == nil {
		return fmt.Errorf("namespace %s %w: %s", names, ErrNotFound, cause)
	}
	if warn != nil {
		warn("nothing is billed to namespace " + names + ": " + cause)
	}
	return nil
}
