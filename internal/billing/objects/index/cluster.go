package index

import (
	"context"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The prefixes that controller-runtime's cache reader uses for index names and
// for the keys of all-namespace lists.
const (
	indexPrefix = "field:"
	valuePrefix = "__all_namespaces/"
)

// Cluster returns an indexer that supports only all-namespace lists, which the
// controllers use because references cross namespaces. A namespaced list on these
// indexes returns nothing.
//
// The default indexer stores every key twice, with and without the namespace.
// Most keys match a single Subscription, so with 10,000 Subscriptions the
// namespaced copies take a fifth of the heap.
func Cluster(c cache.Cache) client.FieldIndexer { return clusterIndexer{c} }

// Sparse reports whether most keys of an informer's index match only a few Subscriptions.
func Sparse(name string) bool {
	switch strings.TrimPrefix(name, indexPrefix) {
	case SubscriptionsByRoot, SubscriptionsByBinding, ActiveSubscriptionsByBinding, SubscriptionsByParent, SubscriptionsBySourceNamespace:
		return true
	}
	return false
}

type clusterIndexer struct{ cache.Cache }

// IndexField adds an index to the informer of the object's kind.
func (c clusterIndexer) IndexField(ctx context.Context, obj client.Object, field string, values client.IndexerFunc) error {
	informer, err := c.GetInformer(ctx, obj, cache.BlockUntilSynced(false))
	if err != nil {
		return errors.Wrapf(err, "cannot watch %T", obj)
	}

	return errors.Wrapf(informer.AddIndexers(toolscache.Indexers{indexPrefix + field: func(o any) ([]string, error) {
		object, ok := o.(client.Object)
		if !ok {
			return nil, errors.Errorf("cannot index a %T", o)
		}
		keys := values(object)
		for i := range keys {
			keys[i] = valuePrefix + keys[i]
		}
		return keys, nil
	}}), "cannot add index %q", field)
}
