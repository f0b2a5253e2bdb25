package billing

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// A pagingServer cannot stream lists and, like kube-apiserver, ignores the limit for
// resourceVersion 0.
type pagingServer struct {
	watches chan *watch.FakeWatcher

	mu     sync.Mutex
	size   int
	expire bool  // Reject the next continue token.
	pages  []int // The number of items in each response.
}

func (s *pagingServer) list(_ context.Context, o metav1.ListOptions) (runtime.Object, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if o.Continue != "" && s.expire {
		s.expire = false
		return nil, kerrors.NewResourceExpired("the continue token is too old")
	}
	from, _ := strconv.Atoi(o.Continue)
	list, to := &v1alpha1.SubscriptionList{ListMeta: metav1.ListMeta{ResourceVersion: "7"}}, s.size
	if end := from + int(o.Limit); o.ResourceVersion != "0" && o.Limit > 0 && end < s.size {
		to, list.Continue = end, strconv.Itoa(end)
	}
	for n := from; n < to; n++ {
		list.Items = append(list.Items, v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{
			Name: strconv.Itoa(n), ManagedFields: []metav1.ManagedFieldsEntry{{Manager: "kubectl"}},
		}})
	}
	s.pages = append(s.pages, len(list.Items))
	return list, nil
}

func (s *pagingServer) watch(_ context.Context, o metav1.ListOptions) (watch.Interface, error) {
	if o.SendInitialEvents != nil {
		return nil, kerrors.NewBadRequest("streaming lists are disabled")
	}
	w := watch.NewFake()
	s.watches <- w
	return w, nil
}

// The informer starts with some Subscriptions, loses its watch and then finds 1,200.
func TestNewInformerListsInPages(t *testing.T) {
	cases := map[string]struct {
		reason  string
		initial int
		expire  bool
		pages   []int
	}{
		"Large":   {reason: "Both lists are paginated.", initial: 600, pages: []int{500, 100, 500, 500, 200}},
		"Grown":   {reason: "The second list is paginated although the first fit in one page.", initial: 3, pages: []int{3, 500, 500, 200}},
		"Expired": {reason: "An expired list starts over instead of being truncated.", initial: 3, expire: true, pages: []int{3, 500, 500, 500, 200}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const size = 1200
			server := &pagingServer{size: tc.initial, watches: make(chan *watch.FakeWatcher, 2)}
			informer := NewInformer(&toolscache.ListWatch{ListWithContextFunc: server.list, WatchFuncWithContext: server.watch}, &v1alpha1.Subscription{}, 0, nil)
			go informer.RunWithContext(t.Context())

			first := <-server.watches
			server.mu.Lock()
			server.size, server.expire = size, tc.expire
			server.mu.Unlock()
			first.Error(&kerrors.NewResourceExpired("too old resource version").ErrStatus)
			apitest.Eventually(t, "the second list", func(context.Context) error {
				if n := len(informer.GetStore().List()); n != size {
					return fmt.Errorf("%d Subscriptions are cached, want %d", n, size)
				}
				return nil
			})

			server.mu.Lock()
			defer server.mu.Unlock()
			if diff := cmp.Diff(tc.pages, server.pages); diff != "" {
				t.Errorf("%s\nitems per response: -want, +got:\n%s", tc.reason, diff)
			}
			for _, o := range informer.GetStore().List() {
				if s := o.(*v1alpha1.Subscription); s.ManagedFields != nil {
					t.Fatalf("Subscription %s kept its managedFields", s.Name)
				}
			}
		})
	}
}
