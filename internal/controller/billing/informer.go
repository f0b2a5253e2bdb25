package billing

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/pager"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/compact"
)

// NewInformer implements cache.Options.NewInformer. It lists Subscriptions in pages, and
// caches them compactly.
//
// Unless the API server can stream the list, an informer gets it in one response, both at
// startup and after its watch has fallen behind. That response and its decoded objects take
// several times the memory of the cache, and a large one exceeds the request timeout.
func NewInformer(lw toolscache.ListerWatcher, example runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
	if _, ok := example.(*v1alpha1.Subscription); !ok {
		return toolscache.NewSharedIndexInformer(lw, example, resync, indexers)
	}
	return compact.Informer(toolscache.NewSharedIndexInformer(paginated(toolscache.ToListerWatcherWithContext(lw)), example, resync, indexers))
}

// paginated returns a ListerWatcher whose List requests all pages and returns them as one list.
func paginated(lw toolscache.ListerWatcherWithContext) toolscache.ListerWatcher {
	pages := pager.New(func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
		page, err := lw.ListWithContext(ctx, o)
		if err != nil {
			return nil, err
		}
		if list, ok := page.(*v1alpha1.SubscriptionList); ok {
			// The cache's transform would run only after the last page.
			for i := range list.Items {
				list.Items[i].ManagedFields = nil
				compact.Subscription(&list.Items[i])
			}
		}
		return page, nil
	})
	pages.FullListIfExpired = false // The informer lists again instead.

	return &toolscache.ListWatch{
		WatchFuncWithContext: lw.WatchWithContext,
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			// The server ignores the limit for resourceVersion 0. The most recent version
			// satisfies any requested one.
			o.ResourceVersion = ""
			o.ResourceVersionMatch = ""
			list, _, err := pages.ListWithAlloc(ctx, o)
			return list, err
		},
	}
}
