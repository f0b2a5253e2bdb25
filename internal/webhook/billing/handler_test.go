package billing

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
	"github.com/provider-finops/provider-finops/internal/testkit/fuzztest"
)

// fakeReader is a client.Reader backed by functions.
type fakeReader struct {
	client.Reader

	get  func(context.Context, client.ObjectKey, client.Object) error
	list func(context.Context, client.ObjectList) error

	// noFieldSelectors simulates an API server without CRD field selectors.
	noFieldSelectors bool
}

func (r fakeReader) Get(ctx context.Context, k client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	return r.get(ctx, k, o)
}

func (r fakeReader) List(ctx context.Context, l client.ObjectList, options ...client.ListOption) error {
	if opts := (&client.ListOptions{}).ApplyOptions(options); r.noFieldSelectors && opts.FieldSelector != nil {
		return kerrors.NewBadRequest("field label not supported")
	}
	return r.list(ctx, l)
}

func request(operation admissionv1.Operation, object string) admission.Request {
	r := admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{
		Operation: operation, Namespace: "ns", Name: "a",
		Resource: metav1.GroupVersionResource{Group: "finops.stakater.com", Version: "v1alpha1", Resource: "offerings"},
	}}
	raw := runtime.RawExtension{Raw: []byte(object)}
	if operation == admissionv1.Delete {
		r.OldObject = raw
	} else {
		r.Object = raw
	}
	return r
}

// denialStatus is the status of a denied admission response.
type denialStatus struct {
	Code            int32
	Reason, Message string
}

func denialOf(r admission.Response) denialStatus {
	if r.Allowed {
		return denialStatus{}
	}
	return denialStatus{r.Result.Code, string(r.Result.Reason), r.Result.Message}
}

var errTimeout = errors.New("request timed out")

// TestHandle covers read failures and malformed requests, which a real API server
// does not produce.
func TestHandle(t *testing.T) {
	failing := fakeReader{
		get:  func(context.Context, client.ObjectKey, client.Object) error { return errTimeout },
		list: func(context.Context, client.ObjectList) error { return errTimeout },
	}
	empty := fakeReader{list: func(context.Context, client.ObjectList) error { return nil }}
	subscribed := fakeReader{list: func(_ context.Context, l client.ObjectList) error {
		if s, ok := l.(*v1alpha1.SubscriptionList); ok {
			s.Items = []v1alpha1.Subscription{{
				ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "s"},
				Spec:       v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: "ns", Name: "a"}},
			}}
		}
		return nil
	}}
	blocking := fakeReader{get: func(ctx context.Context, _ client.ObjectKey, _ client.Object) error {
		<-ctx.Done()
		return ctx.Err()
	}}
	terminating := func(from fakeReader) fakeReader {
		from.get = func(_ context.Context, _ client.ObjectKey, o client.Object) error {
			o.(*corev1.Namespace).DeletionTimestamp = &metav1.Time{Time: time.Unix(1, 0)}
			return nil
		}
		return from
	}
	legacy := fakeReader{get: func(_ context.Context, k client.ObjectKey, o client.Object) error {
		o.(*v1alpha1.Offering).Spec.Compatibility = &v1alpha1.Compatibility{RequiredOfferings: []v1alpha1.ObjectReference{{Name: "old"}, {Namespace: "ns", Name: "a"}}}
		o.SetNamespace(k.Namespace)
		o.SetName(k.Name)
		return nil
	}}

	const (
		plain         = `{"metadata":{"namespace":"ns","name":"a"}}`
		withFinalizer = `{"metadata":{"namespace":"ns","name":"a","finalizers":["offerings.finops.stakater.com/finalizer"]}}`
		requiring     = `{"metadata":{"namespace":"ns","name":"a"},"spec":{"compatibility":{"requiredOfferings":[{"namespace":"ns","name":"b"}]}}}`
	)
	inUse := denialStatus{http.StatusForbidden, "DependentSubscriptionsExist", "DependentSubscriptionsExist: offering ns/a is still referenced by subscriptions ns/s"}

	cases := map[string]struct {
		reason  string
		cache   fakeReader
		live    fakeReader
		guard   offer.Guard
		request admission.Request
		want    denialStatus
	}{
		"Update": {
			reason:  "Updates are admitted without any read.",
			request: request(admissionv1.Update, `{"metadata":`),
		},
		"Connect": {
			reason:  "Operations without a check are admitted.",
			request: request(admissionv1.Connect, ""),
		},
		"Subresource": {
			reason:  "Subresource writes are admitted.",
			request: func() admission.Request { r := request(admissionv1.Create, ""); r.SubResource = "status"; return r }(),
		},
		"OtherKind": {
			reason: "A request for the wrong resource is rejected.",
			request: func() admission.Request {
				r := request(admissionv1.Create, plain)
				r.Resource.Resource = "subscriptions"
				return r
			}(),
			want: denialStatus{http.StatusBadRequest, "BadRequest", "BadRequest: this webhook validates offerings.finops.stakater.com only, not subscriptions.finops.stakater.com: correct the webhook configuration"},
		},
		"NoObject": {
			reason:  "A request without an object is rejected.",
			request: request(admissionv1.Delete, ""),
			want:    denialStatus{http.StatusInternalServerError, "ValidationError", "ValidationError: cannot read the object of the request: unexpected end of JSON input"},
		},
		"NoNames": {
			reason:  "An object without a name is rejected.",
			request: func() admission.Request { r := request(admissionv1.Delete, "{}"); r.Name = ""; return r }(),
			want:    denialStatus{http.StatusInternalServerError, "ValidationError", "ValidationError: cannot determine the name and namespace of the object"},
		},
		"CreateReadError": {
			reason:  "A failed read rejects the request.",
			cache:   failing,
			request: request(admissionv1.Create, requiring),
			want:    denialStatus{http.StatusInternalServerError, "ValidationError", "ValidationError: cannot look up required offering ns/b: request timed out"},
		},
		"CreateReadTimeout": {
			reason:  "A slow read times out.",
			cache:   blocking,
			request: request(admissionv1.Create, requiring),
			want:    denialStatus{http.StatusInternalServerError, "ValidationError", "ValidationError: cannot look up required offering ns/b: context deadline exceeded"},
		},
		"CreateLegacy": {
			reason:  "A legacy reference without a namespace neither forms nor hides a cycle.",
			cache:   legacy,
			request: request(admissionv1.Create, requiring),
			want:    denialStatus{http.StatusForbidden, "CircularDependencyDetected", "CircularDependencyDetected: circular dependency: ns/a -> ns/b -> ns/a"},
		},
		"DeleteListError": {
			reason:  "Deletion is rejected if dependents cannot be listed.",
			cache:   empty,
			live:    failing,
			request: request(admissionv1.Delete, plain),
			want:    denialStatus{http.StatusInternalServerError, "ValidationError", "ValidationError: cannot list subscriptions: request timed out"},
		},
		"DeleteStaleCache": {
			reason:  "An uncached read finds a Subscription that the cache lacks.",
			cache:   empty,
			live:    subscribed,
			request: request(admissionv1.Delete, plain),
			want:    inUse,
		},
		"DeleteOldServer": {
			reason:  "Without field selectors, all Subscriptions are listed.",
			cache:   empty,
			live:    fakeReader{list: subscribed.list, noFieldSelectors: true},
			request: request(admissionv1.Delete, plain),
			want:    inUse,
		},
		"DeleteReadyGuard": {
			reason:  "The optional guard ignores dependents that are not ready.",
			cache:   subscribed,
			live:    subscribed,
			guard:   offer.GuardReady,
			request: request(admissionv1.Delete, plain),
		},
		"DeleteInvalidSpec": {
			reason:  "An invalid spec does not affect deletion.",
			cache:   empty,
			live:    empty,
			request: request(admissionv1.Delete, `{"metadata":{"namespace":"ns","name":"a"},"spec":{"compatibility":{"requiredOfferings":"none"}}}`),
		},
		"DeleteTwice": {
			reason:  "An Offering already being deleted is protected by its finalizer.",
			cache:   failing,
			live:    failing,
			request: request(admissionv1.Delete, `{"metadata":{"namespace":"ns","name":"a","deletionTimestamp":"2026-01-01T00:00:00Z"}}`),
		},
		"DeleteInTerminatingNamespace": {
			reason:  "An Offering with a finalizer can be deleted with its namespace.",
			cache:   subscribed,
			live:    terminating(subscribed),
			request: request(admissionv1.Delete, withFinalizer),
		},
		"DeleteWithoutFinalizerInTerminatingNamespace": {
			reason:  "An Offering without a finalizer is still checked.",
			cache:   subscribed,
			live:    terminating(subscribed),
			request: request(admissionv1.Delete, plain),
			want:    inUse,
		},
		"DeleteNamespaceReadError": {
			reason:  "An unreadable namespace does not count as terminating.",
			cache:   subscribed,
			live:    failing,
			request: request(admissionv1.Delete, withFinalizer),
			want:    inUse,
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { // Timeouts use the fake clock.
				o := &offerings{cache: tc.cache, live: tc.live, guard: tc.guard}
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				got := denialOf(o.handler().Handle(ctx, tc.request))
				if diff := cmp.Diff(tc.want, got); diff != "" {
					t.Errorf("%s\n-want +got:\n%s", tc.reason, diff)
				}
			})
		})
	}
}

// FuzzHandle checks that the handler never panics, gives a reason for every
// rejection and rejects undecodable objects.
func FuzzHandle(f *testing.F) {
	fuzztest.Add(f, "CREATE", "", []byte(`{"metadata":{"namespace":"ns","name":"a"},"spec":{"compatibility":{"requiredOfferings":[{"namespace":"ns","name":"a"}]}}}`))
	fuzztest.Add(f, "CREATE", "", []byte(`{"spec":{"parent":{"subscriptionRef":{"namespace":"ns","name":"a"}},"lifecycle":{"targetRef":{}}}}`))
	fuzztest.Add(f, "DELETE", "", []byte(`{"metadata":{"deletionTimestamp":null,"finalizers":[null]}}`))
	fuzztest.Add(f, "UPDATE", "status", []byte("null"))
	fuzztest.Add(f, "CREATE", "", []byte(`{"metadata":null,"spec":null}`))

	none := fakeReader{
		get:  func(context.Context, client.ObjectKey, client.Object) error { return errTimeout },
		list: func(context.Context, client.ObjectList) error { return nil },
	}
	o := (&offerings{cache: none, live: none}).handler()
	s := (&subscriptions{cache: none, detectParentCycles: true}).handler()
	f.Fuzz(func(t *testing.T, operation, subresource string, object []byte) {
		for _, h := range []*handler{o, s} {
			r := request(admissionv1.Operation(operation), string(object))
			r.SubResource, r.Resource.Resource = subresource, h.resource
			got := h.Handle(t.Context(), r)
			if !got.Allowed && (got.Result == nil || got.Result.Code < 400 || !strings.HasPrefix(got.Result.Message, string(got.Result.Reason)+": ")) {
				t.Errorf("rejection has no reason: %+v", got)
			}
			if got.Allowed && h.checks[r.Operation] != nil && subresource == "" && !json.Valid(object) {
				t.Errorf("%s of an invalid object was admitted: %q", operation, object)
			}
		}
	})
}
