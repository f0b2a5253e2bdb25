package chargerun

import (
	"context"
	"encoding/json"
	"iter"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

const (
	// firstPageLimit is the limit of the first page, before object sizes are known.
	firstPageLimit = 50
	maxPageLimit   = 200

	// targetPageBytes is the desired encoded size of a page. Decoding it allocates
	// several times as much.
	targetPageBytes = 1 << 20
)

// nextPageLimit scales the limit of a page of the given size towards targetPageBytes.
// A fixed limit would not bound memory, because a Subscription can have thousands
// of usage sources.
func nextPageLimit(limit, pageBytes int64) int64 {
	return min(max(limit*targetPageBytes/max(pageBytes, 1), 1), maxPageLimit)
}

// encodedSize estimates the size of an object in bytes. For Subscriptions, which
// are numerous, it encodes only the spec and assumes a typical status.
func encodedSize(object any) int64 {
	const typicalStatusBytes = 2 << 10
	size := 0
	if s, ok := object.(*v1alpha1.Subscription); ok {
		size = s.ObjectMeta.Size() + typicalStatusBytes
		object = &s.Spec
	}
	encoded, err := json.Marshal(object)
	if err != nil {
		return targetPageBytes
	}
	return int64(size + len(encoded))
}

// listAll yields the objects of a kind in all namespaces, one page at a time. If a
// request fails, it yields the error and stops.
func listAll[I, T any, L interface {
	*T
	client.ObjectList
}](ctx context.Context, r apiReader, items func(L) []I) iter.Seq2[*I, error] {
	return func(yield func(*I, error) bool) {
		limit := int64(firstPageLimit)
		for token := ""; ; {
			list := L(new(T))
			if err := r.list(ctx, list, limit, token); err != nil {
				yield(nil, err)
				return
			}
			var pageBytes int64
			page := items(list)
			for i := range page {
				pageBytes += encodedSize(&page[i])
				if !yield(&page[i], nil) {
					return
				}
			}
			limit = nextPageLimit(limit, pageBytes)
			if token = list.GetContinue(); token == "" {
				return
			}
		}
	}
}

func (r apiReader) list(ctx context.Context, page client.ObjectList, limit int64, token string) error {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	return r.client.List(ctx, page, client.Limit(limit), client.Continue(token))
}
