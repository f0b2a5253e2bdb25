// Package mirror writes versions of Offerings and Subscriptions to the database. It
// caches the newest version of each, so an up-to-date object costs no query.
//
// The cache is loaded on first use, after leader election, with one query per kind.
// It is reloaded after a failed statement, because that statement's outcome is
// unknown and another replica may have been leader since. During a database outage
// calls fail fast, so reconciles are not blocked. [Mirror.Start] detects the
// recovery and requeues the objects.
//
// Concurrent writes are batched into one statement.
package mirror

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"k8s.io/utils/clock"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

const (
	// failureBackoff is how long calls fail fast after a database error, so that
	// thousands of reconciles do not each retry.
	failureBackoff = 30 * time.Second

	// loadTimeout limits loading the cache. It allows for years of versions, but ends
	// the wait for a server that accepts connections and never responds.
	loadTimeout = 2 * time.Minute
)

// A Source returns the connection pool, or an error if the database is unavailable.
type Source interface {
	Pool() (*pgxpool.Pool, error)
}

// A Recorded is the newest version of an object that the database holds.
type Recorded struct {
	ID   int64
	Hash string

	// OfferingUID identifies the Offering on whose terms a Subscription was activated,
	// or would be if it is pending. It is empty if none was recorded.
	OfferingUID string

	// ActivatedAt and DeactivatedAt are nil until recorded. They take precedence over
	// the Subscription's status, which may come from a backup.
	ActivatedAt   *time.Time
	DeactivatedAt *time.Time

	// ParentUID identifies a Subscription's parent even if its name is reused. It is
	// empty if there is no parent or it was never found.
	ParentUID string

	// Root is a Subscription's status.compatibilityRoot.
	Root string

	// Set is the SubscriptionSet that a Subscription is recorded as a member of, or "".
	Set string

	// LabelsDigest identifies a Subscription's labels, which Hash does not cover.
	LabelsDigest uint64

	// HasNamespaceUID is true once the uid of a Subscription's namespace is recorded.
	HasNamespaceUID bool
}

// Open reports whether a Subscription is recorded as activated and not deactivated.
func (r Recorded) Open() bool { return r.ActivatedAt != nil && r.DeactivatedAt == nil }

// A Mirror reads and writes the object versions of one cluster. Create it with
// [New]. With --skipDBConnection it is nil: writes do nothing and lookups find
// nothing.
type Mirror struct {
	source    Source
	clusterID string
	clock     clock.PassiveClock

	newOfferings     batch[postgres.Offering]
	newSubscriptions batch[postgres.Subscription]
	progress         batch[*progressRequest]
	candidates       batch[postgres.RestoreCandidate]
	completions      batch[string]

	mu            sync.Mutex // Guards the fields below. Never held during a statement.
	loaded        bool
	loading       chan struct{} // Closed when the load in progress ends; nil if there is none.
	invalidations int           // Number of statements that failed with an unknown outcome.
	offerings     map[string]Recorded
	objects       map[string]string // The specs of cluster-scoped objects that were stored since the load, by uid.
	subscriptions records
	restores      map[string]Restore // By object uid. A link never changes, so a reload keeps it.
	lookups       map[string]lookup  // By object uid.
	tombstones    []postgres.LatestSubscription
	failed        error
	failedAt      time.Time
	needsRequeue  bool // A call has failed since the last recovery.
	onRecovery    []func()
}

// New returns the mirror of a cluster. It does not query the database.
func New(source Source, clusterID string, c clock.PassiveClock) *Mirror {
	return &Mirror{source: source, clusterID: clusterID, clock: c, subscriptions: newRecords(), restores: map[string]Restore{}, lookups: map[string]lookup{}}
}

// Offering returns the newest recorded version of an Offering, if there is one.
func (m *Mirror) Offering(ctx context.Context, uid string) (Recorded, bool, error) {
	return m.lookUp(ctx, func() (Recorded, bool) {
		r, ok := m.offerings[uid]
		return r, ok
	})
}

// Subscription returns the newest recorded version of a Subscription, if there is
// one. For an object restored from a backup it looks under the original uid.
func (m *Mirror) Subscription(ctx context.Context, uid string) (Recorded, bool, error) {
	return m.lookUp(ctx, func() (Recorded, bool) { return m.subscriptions.get(m.originalUID(uid)) })
}

// Tombstones returns the removed Subscriptions that still had descendants when the
// cache was loaded.
func (m *Mirror) Tombstones(ctx context.Context) ([]postgres.LatestSubscription, error) {
	if m == nil {
		return nil, nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, err := m.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	return m.tombstones, nil
}

// StoreOffering records a version if its content is new.
func (m *Mirror) StoreOffering(ctx context.Context, o postgres.Offering) error {
	if m == nil {
		return nil
	}
	return m.newOfferings.submit(ctx, o, m.storeOfferings)
}

func (m *Mirror) storeOfferings(ctx context.Context, all []postgres.Offering) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		stored, err := postgres.StoreOfferings(ctx, pool, m.clusterID, at, all...)
		return func() {
			for _, v := range stored {
				m.offerings[v.UID] = Recorded{ID: v.ID, Hash: v.ContentHash}
			}
		}, err
	})
}

// StoreSubscription records a version if its content is new.
func (m *Mirror) StoreSubscription(ctx context.Context, s postgres.Subscription) error {
	if m == nil {
		return nil
	}
	return m.newSubscriptions.submit(ctx, s, m.storeSubscriptions)
}

func (m *Mirror) storeSubscriptions(ctx context.Context, all []postgres.Subscription) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		stored, err := postgres.StoreSubscriptions(ctx, pool, m.clusterID, at, all...)
		return func() {
			versions := make(map[string]postgres.Version, len(stored))
			for _, v := range stored {
				versions[v.UID] = v
			}
			for i := range all {
				if v, ok := versions[all[i].UID]; ok {
					m.subscriptions.put(all[i].UID, storedRecord(all[i], v)) // Shares the uid with the informer's object.
				}
			}
		}, err
	})
}

// CloseOffering marks an Offering as deleted.
func (m *Mirror) CloseOffering(ctx context.Context, uid string) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		_, err := postgres.MarkOfferingsDeleted(ctx, pool, m.clusterID, at, uid)
		return func() { delete(m.offerings, uid) }, err
	})
}

// CloseSubscription marks a Subscription as deleted. It keeps the cache entry,
// because the object may be reconciled again before it is removed.
func (m *Mirror) CloseSubscription(ctx context.Context, uid string) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		_, err := postgres.MarkSubscriptionsDeleted(ctx, pool, m.clusterID, at, uid)
		return func() {}, err
	})
}

// ForgetSubscription evicts a removed Subscription from the cache to bound memory
// use. An open record is kept, because its object may be restored.
func (m *Mirror) ForgetSubscription(uid string) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	original := m.originalUID(uid)
	if r, _ := m.subscriptions.get(original); !r.Open() {
		m.subscriptions.remove(original)
	}
	delete(m.restores, uid)
	delete(m.lookups, uid)
}

// RecordedOffering returns the last recorded version of the Offering with the key's
// uid, or else of the last one with its name, and whether there is one. It always
// runs a query; use it only for deleted or replaced Offerings.
func (m *Mirror) RecordedOffering(ctx context.Context, key postgres.OfferingKey) (postgres.RecordedOffering, bool, error) {
	var found []postgres.RecordedOffering
	err := m.execute(ctx, func(pool *pgxpool.Pool, _ time.Time) (_ func(), err error) {
		found, err = postgres.RecordedOfferings(ctx, pool, m.clusterID, key)
		return func() {}, err
	})
	if err != nil {
		return postgres.RecordedOffering{}, false, err
	}
	if len(found) == 0 {
		return postgres.RecordedOffering{}, false, nil
	}
	return found[0], true, nil
}

func (m *Mirror) lookUp(ctx context.Context, known func() (Recorded, bool)) (Recorded, bool, error) {
	if m == nil {
		return Recorded{}, false, nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, err := m.ensureLoaded(ctx); err != nil {
		return Recorded{}, false, err
	}
	r, ok := known()
	return r, ok, nil
}

// execute runs a statement and, on success, calls the returned updateCache under the
// lock. Any failure other than rejected data invalidates the cache.
func (m *Mirror) execute(ctx context.Context, statement func(*pgxpool.Pool, time.Time) (updateCache func(), err error)) error {
	if m == nil {
		return nil
	}
	m.mu.Lock()
	pool, err := m.ensureLoaded(ctx)
	m.mu.Unlock()
	if err != nil {
		return err
	}
	updateCache, err := statement(pool, m.clock.Now())

	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case err == nil:
		updateCache()
		return nil
	case postgres.IsDataError(err): // The database is healthy, so do not back off.
		return fmt.Errorf("cannot use the mirror: %w", err)
	default:
		m.loaded = false
		m.invalidations++
		return m.fail(ctx, err)
	}
}

// ensureLoaded loads the cache if necessary and returns the pool. The caller must
// hold m.mu, which is released during the queries. After a failure, callers get that
// error instead of waiting for a load in progress.
func (m *Mirror) ensureLoaded(ctx context.Context) (*pgxpool.Pool, error) {
	for {
		pool, err := m.source.Pool()
		switch {
		case err != nil:
			m.needsRequeue = true
			return nil, err // No statement ran, so the cache stays valid.
		case m.loaded:
			return pool, nil
		case m.failed != nil && (m.loading != nil || m.clock.Since(m.failedAt) < failureBackoff):
			return nil, m.failed
		case m.loading == nil:
			return pool, m.reload(ctx, pool)
		}
		if err := m.await(ctx, m.loading); err != nil {
			return nil, err
		}
	}
}

// await releases m.mu while it waits for another caller's load.
func (m *Mirror) await(ctx context.Context, loaded <-chan struct{}) error {
	m.mu.Unlock()
	defer m.mu.Lock()
	select {
	case <-loaded:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("cannot use the mirror: %w", ctx.Err())
	}
}

// reload replaces the cache, releasing m.mu during the queries. It may miss a
// concurrent write, which is harmless because storing a version is idempotent.
func (m *Mirror) reload(ctx context.Context, pool *pgxpool.Pool) error {
	invalidations := m.invalidations
	m.loading = make(chan struct{})
	m.mu.Unlock()
	all, err := m.latest(ctx, pool)
	m.mu.Lock()
	close(m.loading)
	m.loading = nil
	if err != nil {
		return m.fail(ctx, err)
	}

	m.offerings = all.offerings
	m.subscriptions = all.subscriptions
	m.tombstones = all.tombstones
	m.objects = map[string]string{}
	maps.Copy(m.restores, all.restores)
	if m.invalidations == invalidations { // Otherwise a statement failed during the load, and the result may be stale.
		m.loaded = true
		m.failed = nil
	}
	return nil
}

// contents is the result of a load.
type contents struct {
	offerings     map[string]Recorded
	subscriptions records
	restores      map[string]Restore
	tombstones    []postgres.LatestSubscription
}

// latest converts each Subscription as it arrives, because the rows are larger than the cache.
func (m *Mirror) latest(ctx context.Context, pool *pgxpool.Pool) (contents, error) {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	offerings, err := postgres.LatestOfferings(ctx, pool, m.clusterID)
	if err != nil {
		return contents{}, err
	}
	all := contents{offerings: make(map[string]Recorded, len(offerings)), subscriptions: newRecords(), restores: map[string]Restore{}}
	for _, o := range offerings {
		all.offerings[o.UID] = Recorded{ID: o.ID, Hash: o.ContentHash}
	}
	err = postgres.EachLatestSubscription(ctx, pool, m.clusterID, func(s postgres.LatestSubscription) {
		if s.DeletedAt != nil {
			all.tombstones = append(all.tombstones, s)
			return
		}
		all.subscriptions.put(s.UID, loadedRecord(s))
		cacheLink(all.restores, s)
	})
	return all, err
}

// fail wraps err and starts the backoff, unless the caller canceled its context.
func (m *Mirror) fail(ctx context.Context, err error) error {
	err = fmt.Errorf("cannot use the mirror: %w", err)
	m.needsRequeue = true
	if !errors.Is(ctx.Err(), context.Canceled) {
		m.failed = err
		m.failedAt = m.clock.Now()
	}
	return err
}
