package mirror

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A Restore links a Subscription that was restored from a backup, and so has a new
// uid, to the record (the database rows) of the original. Billing continues under
// the original uid. The zero value means that the object was not restored.
type Restore struct {
	OriginalUID string
	At          time.Time // When the restore was detected.
	Completed   bool      // All its dependencies exist again.

	lacksEvidence bool // See postgres.LatestSubscription.
}

// A Doubt is what [Mirror.Adopt] could not confirm about an object.
type Doubt struct {
	// OtherAccount means that the record with its name is from an earlier namespace, and
	// that there is no evidence of a restore.
	OtherAccount bool

	// UnknownOrigin means that its annotation, or its namespace's, names no earlier object.
	UnknownOrigin bool
}

// A lookup is the last query for an object, which is repeated if its evidence changes.
type lookup struct {
	Doubt

	labelled                            bool
	restoredFrom, namespaceRestoredFrom string
}

// errAccountUnknown means that the caller of Adopt left out a namespace that was needed.
var errAccountUnknown = errors.New("cannot tell a restored Subscription from a new one without the uid of its namespace")

// Adopt returns the Restore of a Subscription. It creates one if the object matches a
// record under another uid. New and already recorded Subscriptions cost no query.
// With an error, it returns the Restore that is already known, if any.
func (m *Mirror) Adopt(ctx context.Context, c postgres.RestoreCandidate) (Restore, error) {
	if m == nil {
		return Restore{}, nil
	}
	m.mu.Lock()
	_, err := m.ensureLoaded(ctx)
	known := m.restores[c.UID]
	query := m.mayMatch(c)
	m.mu.Unlock()
	if err != nil {
		return known, err
	}
	if !query {
		return known, nil
	}
	err = m.candidates.submit(ctx, c, m.adopt)
	m.mu.Lock()
	defer m.mu.Unlock()
	if err != nil {
		return m.restores[c.UID], err
	}
	if _, decided := m.lookups[c.UID]; !decided {
		return m.restores[c.UID], errAccountUnknown
	}
	return m.restores[c.UID], nil
}

// NeedsNamespace reports whether Adopt would compare c with an open record or an earlier
// namespace, for which it needs the uid of c's namespace.
func (m *Mirror) NeedsNamespace(ctx context.Context, c postgres.RestoreCandidate) bool {
	if m == nil {
		return false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	_, err := m.ensureLoaded(ctx) // Adopt reports the error.
	return err == nil && m.mayMatch(c) && (m.hasOpenRecord(c) || c.NamespaceRestoredFrom != "")
}

// Doubt returns, from memory, what Adopt could not confirm about an object.
func (m *Mirror) Doubt(uid string) Doubt {
	if m == nil {
		return Doubt{}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.lookups[uid].Doubt
}

// mayMatch reports whether a query is needed to match c. The caller holds the lock.
func (m *Mirror) mayMatch(c postgres.RestoreCandidate) bool {
	uid := m.originalUID(c.UID)
	last, queried := m.lookups[c.UID]
	switch {
	case c.RestoredFrom != last.restoredFrom, c.NamespaceRestoredFrom != last.namespaceRestoredFrom, queried && c.Labelled != last.labelled:
		return true
	case m.subscriptions.activated(uid):
		return !queried && m.restores[c.UID].lacksEvidence
	case uid != c.UID, !c.ActivatedAt.IsZero():
		return true // Records of deleted Subscriptions are not cached.
	}
	// The evidence of another object can join the two accounts at any time.
	return last.OtherAccount || !queried && m.hasOpenRecord(c)
}

func (m *Mirror) hasOpenRecord(c postgres.RestoreCandidate) bool {
	return len(m.subscriptions.byName.get(ref.Key{Namespace: c.Namespace, Name: c.Name})) > 0
}

func (m *Mirror) adopt(ctx context.Context, candidates []postgres.RestoreCandidate) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		results, err := postgres.AdoptSubscriptions(ctx, pool, m.clusterID, at, candidates)
		return func() {
			for i := range candidates {
				m.cacheAdoption(&candidates[i], results[candidates[i].UID])
			}
		}, err
	})
}

// cacheAdoption caches the result for a candidate. The caller holds the lock.
func (m *Mirror) cacheAdoption(c *postgres.RestoreCandidate, result postgres.Adoption) {
	if result.Linked() {
		m.subscriptions.remove(c.UID)
		m.cacheRecord(result.LatestSubscription)
	} else if result.Ownership == postgres.UnknownAccount {
		// The caller did not read the namespace, so the cache must lack the open record. Reload
		// it.
		m.loaded = false
		delete(m.lookups, c.UID)
		return
	}
	m.lookups[c.UID] = lookup{
		Doubt:    Doubt{OtherAccount: result.Ownership == postgres.OtherAccount, UnknownOrigin: result.UnknownOrigin},
		labelled: c.Labelled, restoredFrom: c.RestoredFrom, namespaceRestoredFrom: c.NamespaceRestoredFrom,
	}
}

// cacheRecord caches a record and its link. The caller holds the lock.
func (m *Mirror) cacheRecord(s postgres.LatestSubscription) {
	m.subscriptions.put(s.UID, loadedRecord(s))
	cacheLink(m.restores, s)
}

func cacheLink(restores map[string]Restore, s postgres.LatestSubscription) {
	if s.RestoredAt != nil {
		restores[s.RestoredUID] = Restore{OriginalUID: s.UID, At: *s.RestoredAt, Completed: s.RestoreCompleted, lacksEvidence: s.RestoreLacksEvidence}
	}
}

// CompleteRestore records that everything a restored object depends on exists again.
func (m *Mirror) CompleteRestore(ctx context.Context, uid string) error {
	if m == nil {
		return nil
	}
	return m.completions.submit(ctx, uid, m.completeRestores)
}

func (m *Mirror) completeRestores(ctx context.Context, uids []string) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		return func() {
			for _, uid := range uids {
				if r, ok := m.restores[uid]; ok {
					r.Completed = true
					m.restores[uid] = r
				}
			}
		}, postgres.CompleteRestores(ctx, pool, m.clusterID, at, uids...)
	})
}

// NamespacesJoined reports whether two Subscriptions are in different namespaces that a
// restore has joined into one account. It always runs a query.
func (m *Mirror) NamespacesJoined(ctx context.Context, uid, otherUID string) (bool, error) {
	var joined bool
	err := m.execute(ctx, func(pool *pgxpool.Pool, _ time.Time) (_ func(), err error) {
		joined, err = postgres.NamespacesJoined(ctx, pool, m.clusterID, uid, otherUID)
		return func() {}, err
	})
	return joined, err
}

// OriginalUID returns, from memory, the uid under which an object is recorded.
func (m *Mirror) OriginalUID(uid string) string {
	if m == nil {
		return uid
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.originalUID(uid)
}

func (m *Mirror) originalUID(uid string) string { return cmp.Or(m.restores[uid].OriginalUID, uid) }

// Providers returns, from memory, the Subscriptions to an Offering that are recorded
// as active and have the same topmost ancestor as uid. Their objects may not exist.
func (m *Mirror) Providers(uid string, offering ref.Key) []family.Member {
	if m == nil {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	r, _ := m.subscriptions.get(m.originalUID(uid))
	if r.Root == "" {
		return nil
	}
	providers := m.subscriptions.providers.get(provision{r.Root, offering})
	members := make([]family.Member, 0, len(providers))
	for _, provider := range providers {
		members = append(members, provider.member())
	}
	return members
}

// Unmatched reports whether an object is known not to be a restored copy: Adopt found
// no original, or it is recorded as activated under its own uid.
func (m *Mirror) Unmatched(uid string) bool {
	if m == nil {
		return true
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	last, queried := m.lookups[uid]
	return queried && !last.OtherAccount && m.originalUID(uid) == uid || m.subscriptions.activated(uid)
}
