package store

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// A Visibility says which usage under a namespace's name the caller may see. Usage is
// recorded by name, so that of an earlier namespace is recognized by its time.
type Visibility struct {
	Readable bool // The caller may read the namespace.

	since time.Time       // Workloads that ran earlier are an earlier namespace's.
	owned map[string]bool // The uids of its Subscriptions, which can pay only while it exists.
}

// Shows reports whether a workload may be named on the bill of a Subscription.
func (v Visibility) Shows(uid string, firstRan time.Time) bool {
	return v.Readable && (v.owned[uid] || !firstRan.Before(v.since))
}

// Visibility returns which usage of a namespace the caller may see. Scope.Readable must be set.
func (s *Snapshot) Visibility(ctx context.Context, name string) (Visibility, error) {
	namespace, err := s.Scope.Readable(ctx, name)
	if err != nil {
		return Visibility{}, err
	}
	if namespace == nil {
		return Visibility{}, nil
	}
	v := Visibility{Readable: true, since: namespace.Created, owned: map[string]bool{}}
	if namespace.UID == "" {
		return v, nil
	}
	type row struct {
		UID         string
		ActivatedAt time.Time
	}
	q := s.Query("the history of namespace "+name, sqlFile("namespace_history"), pgx.NamedArgs{"name": name, "namespace_uids": []string{namespace.UID}})
	err = postgres.Each(ctx, s.Tx, q, func(r *row) error {
		v.owned[r.UID] = true
		if !r.ActivatedAt.IsZero() && r.ActivatedAt.Before(v.since) { // It was restored.
			v.since = r.ActivatedAt
		}
		return nil
	})
	return v, err
}
