package compact

import (
	"hash/maphash"
	"maps"
	"slices"
	"strconv"
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
)

const (
	// buckets is the number of keys of a hashed index. With 100,000 Subscriptions, a
	// lookup filters about 100.
	buckets = 1024

	// hashedPrefix renames a hashed index, so that a method that does not filter fails
	// instead of returning a whole bucket.
	hashedPrefix = "hashed:"
)

var seed = maphash.MakeSeed()

// Informer wraps an informer of Subscriptions. It applies [Subscription] to each object, and
// stores the indexes for which [index.Sparse] is true by a hash of their keys. client-go
// allocates a map for each key, which takes over 300 bytes for a single object.
//
// Only the ByIndex method of its indexer, which controller-runtime uses, can query those indexes.
func Informer(inner toolscache.SharedIndexInformer) toolscache.SharedIndexInformer {
	return &informer{SharedIndexInformer: inner, exact: maps.Clone(inner.GetIndexer().GetIndexers())}
}

type informer struct {
	toolscache.SharedIndexInformer

	mu    sync.RWMutex
	exact toolscache.Indexers // As they were added. The map is replaced, never modified.
}

// SetTransform compacts the result of first, which may be nil. controller-runtime calls it
// for every informer.
func (i *informer) SetTransform(first toolscache.TransformFunc) error {
	return errors.Wrap(i.SharedIndexInformer.SetTransform(func(o any) (_ any, err error) {
		if first != nil {
			if o, err = first(o); err != nil {
				return nil, err
			}
		}
		if s, ok := o.(*v1alpha1.Subscription); ok {
			Subscription(s)
		}
		return o, nil
	}), "cannot set the transform")
}

// AddIndexers implements toolscache.SharedIndexInformer.
func (i *informer) AddIndexers(added toolscache.Indexers) error {
	stored := toolscache.Indexers{}
	for name, keys := range added {
		if index.Sparse(name) {
			name = hashedPrefix + name
			keys = hashed(keys)
		}
		stored[name] = keys
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if err := i.SharedIndexInformer.AddIndexers(stored); err != nil {
		return errors.Wrap(err, "cannot add the indexes")
	}
	exact := maps.Clone(added)
	maps.Copy(exact, i.exact)
	i.exact = exact
	return nil
}

// GetIndexer implements toolscache.SharedIndexInformer.
func (i *informer) GetIndexer() toolscache.Indexer {
	return indexer{Indexer: i.SharedIndexInformer.GetIndexer(), of: i}
}

type indexer struct {
	toolscache.Indexer

	of *informer
}

// GetIndexers returns the index functions as they were added.
func (x indexer) GetIndexers() toolscache.Indexers {
	x.of.mu.RLock()
	defer x.of.mu.RUnlock()
	return x.of.exact
}

// ByIndex returns the objects that have exactly this key.
func (x indexer) ByIndex(name, key string) ([]any, error) {
	keysOf := x.GetIndexers()[name]
	if keysOf == nil || !index.Sparse(name) {
		found, err := x.Indexer.ByIndex(name, key)
		return found, errors.Wrap(err, "cannot query the cache")
	}
	candidates, err := x.Indexer.ByIndex(hashedPrefix+name, bucket(key))
	return slices.DeleteFunc(candidates, func(o any) bool {
		keys, _ := keysOf(o) // The store panics on an object for which this fails.
		return !slices.Contains(keys, key)
	}), errors.Wrap(err, "cannot query the cache")
}

func hashed(keysOf toolscache.IndexFunc) toolscache.IndexFunc {
	return func(o any) ([]string, error) {
		keys, err := keysOf(o)
		hashes := make([]string, len(keys))
		for i, key := range keys {
			hashes[i] = bucket(key)
		}
		return hashes, err
	}
}

func bucket(key string) string { return strconv.FormatUint(maphash.String(seed, key)%buckets, 10) }
