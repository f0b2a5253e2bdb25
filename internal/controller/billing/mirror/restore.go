package mirror

import (
	"cmp"
	"context"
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
}

// Adopt returns the Restore of a Subscription. It creates one if the object matches a
// record under another uid. New and already recorded Subscriptions cost no query.
func (m *Mirror) Adopt(ctx context.Context, c postgres.RestoreCandidate) (Restore, error) {
	if m == nil {
		return Restore{}, nil
	}
	m.mu.Lock()
	_, err := m.ensureLoaded(ctx)
	known, query := m.restores[c.UID], m.mayMatch(c)
	m.mu.Unlock()
	if err != nil || !query {
		return known, err
	}
	err = m.candidates.submit(ctx, c, m.adopt)
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.restores[c.UID], err
}

// mayMatch reports whether a query is needed to match c. The caller holds the lock.
func (m *Mirror) mayMatch(c postgres.RestoreCandidate) bool {
	uid := m.originalUID(c.UID)
	switch {
	case m.subscriptions.byUID[uid].ActivatedAt != nil:
		return false
	case uid != c.UID, !c.ActivatedAt.IsZero():
		return true // Records of deleted Subscriptions are not cached.
	}
	_, queried := m.unmatched[c.UID]
	return !queried && len(m.subscriptions.byName[ref.Key{Namespace: c.Namespace, Name: c.Name}]) > 0
}

func (m *Mirror) adopt(ctx context.Context, candidates []postgres.RestoreCandidate) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		adopted, err := postgres.AdoptSubscriptions(ctx, pool, m.clusterID, at, candidates)
		return func() {
			for i := range candidates {
				uid := candidates[i].UID
				if s, ok := adopted[uid]; ok {
					m.subscriptions.remove(uid)
					m.cacheRecord(s)
				} else {
					m.unmatched[uid] = struct{}{}
				}
			}
		}, err
	})
}

// cacheRecord caches a record and its link. The caller holds the lock.
func (m *Mirror) cacheRecord(s postgres.LatestSubscription) {
	m.subscriptions.put(s.UID, loadedRecord(s))
	if s.RestoredAt != nil {
		m.restores[s.RestoredUID] = Restore{OriginalUID: s.UID, At: *s.RestoredAt, Completed: s.RestoreCompleted}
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
	root := m.subscriptions.byUID[m.originalUID(uid)].Root
	if root == "" {
		return nil
	}
	uids := m.subscriptions.providers[provision{root, offering}]
	members := make([]family.Member, 0, len(uids))
	for provider := range uids {
		members = append(members, m.subscriptions.byUID[provider].member(provider))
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
	_, queried := m.unmatched[uid]
	return queried || m.subscriptions.byUID[uid].ActivatedAt != nil
}
