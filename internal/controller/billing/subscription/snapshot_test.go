package subscription

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A snapshot is a fast in-memory client.Reader with the controller's indexes. It
// stands in for the API server or for a lagging cache.
type snapshot struct {
	subs      map[ref.Key]*v1alpha1.Subscription
	offerings map[ref.Key]*v1alpha1.Offering
	version   int
	indexes   *fieldIndexes
}

type fieldIndexes struct{ subs, offerings map[string]client.IndexerFunc }

func newSnapshot(x *fieldIndexes) *snapshot {
	return &snapshot{subs: map[ref.Key]*v1alpha1.Subscription{}, offerings: map[ref.Key]*v1alpha1.Offering{}, indexes: x}
}

// IndexField implements client.FieldIndexer.
func (x *fieldIndexes) IndexField(_ context.Context, o client.Object, field string, f client.IndexerFunc) error {
	switch o.(type) {
	case *v1alpha1.Subscription:
		x.subs[field] = f
	case *v1alpha1.Offering:
		x.offerings[field] = f
	}
	return nil
}

func newIndexes() (*fieldIndexes, error) {
	x := &fieldIndexes{subs: map[string]client.IndexerFunc{index.SubscriptionsByOfferingName: offeringName}, offerings: map[string]client.IndexerFunc{}}
	if err := index.AddSubscriptions(context.Background(), x); err != nil {
		return nil, err
	}
	return x, index.AddOfferings(context.Background(), x)
}

// Get implements client.Reader.
func (w *snapshot) Get(_ context.Context, k client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	at := ref.Key{Namespace: k.Namespace, Name: k.Name}
	switch o := into.(type) {
	case *v1alpha1.Subscription:
		if s, ok := w.subs[at]; ok {
			*o = *s
			return nil
		}
	case *v1alpha1.Offering:
		if f, ok := w.offerings[at]; ok {
			*o = *f
			return nil
		}
	}
	return kerrors.NewNotFound(schema.GroupResource{Resource: fmt.Sprintf("%T", into)}, k.Name)
}

// List implements client.Reader. It supports only field selectors.
func (w *snapshot) List(_ context.Context, into client.ObjectList, opts ...client.ListOption) error {
	options := &client.ListOptions{}
	options.ApplyOptions(opts)
	switch l := into.(type) {
	case *v1alpha1.SubscriptionList:
		l.ResourceVersion = strconv.Itoa(w.version)
		for _, k := range slices.SortedFunc(keys(w.subs), ref.Compare) {
			if matchesSelector(options.FieldSelector, w.indexes.subs, w.subs[k]) {
				l.Items = append(l.Items, *w.subs[k])
			}
		}
	case *v1alpha1.OfferingList:
		for _, k := range slices.SortedFunc(keys(w.offerings), ref.Compare) {
			if matchesSelector(options.FieldSelector, w.indexes.offerings, w.offerings[k]) {
				l.Items = append(l.Items, *w.offerings[k])
			}
		}
	}
	return nil
}

func keys[V any](m map[ref.Key]V) func(func(ref.Key) bool) {
	return func(yield func(ref.Key) bool) {
		for k := range m {
			if !yield(k) {
				return
			}
		}
	}
}

func matchesSelector(by fields.Selector, x map[string]client.IndexerFunc, o client.Object) bool {
	if by == nil {
		return true
	}
	for _, r := range by.Requirements() {
		if !slices.Contains(x[r.Field](o), r.Value) {
			return false
		}
	}
	return true
}
