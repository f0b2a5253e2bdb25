package charging

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// Names of the generated objects.
const (
	catalogue    = "catalogue"
	tenant       = "bench"
	offeringName = "both"
)

// activatedAt is the activation time of every Subscription.
var activatedAt = time.Date(2026, time.March, 5, 0, 0, 0, 0, time.UTC)

// subscription returns the nth Subscription, with realistic labels and
// managedFields.
func subscription(n int) v1alpha1.Subscription {
	written := metav1.NewTime(activatedAt)
	fields := `{"f:metadata":{"f:finalizers":{".":{},"v:\"finops.stakater.com/subscription\"":{}}},"f:spec":{".":{},"f:offeringRef":{".":{},"f:name":{},"f:namespace":{}},"f:usageSources":{}}}`
	return v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: tenant, Name: fmt.Sprintf("member-%d", n), UID: types.UID(fmt.Sprintf("00000000-0000-4000-8000-%012d", n)),
			ResourceVersion: "1", Generation: 1, Finalizers: []string{v1alpha1.SubscriptionFinalizer}, CreationTimestamp: written,
			Labels: map[string]string{"app.kubernetes.io/managed-by": "crossplane", "crossplane.io/composite": fmt.Sprintf("tenant-%d", n)},
			ManagedFields: []metav1.ManagedFieldsEntry{
				{Manager: "crossplane", Operation: metav1.ManagedFieldsOperationApply, APIVersion: v1alpha1.GroupVersion.String(), Time: &written, FieldsType: "FieldsV1", FieldsV1: &metav1.FieldsV1{Raw: []byte(fields)}},
				{Manager: "finops-controller", Operation: metav1.ManagedFieldsOperationUpdate, APIVersion: v1alpha1.GroupVersion.String(), Time: &written, FieldsType: "FieldsV1", FieldsV1: &metav1.FieldsV1{Raw: []byte(fields)}, Subresource: "status"},
			},
		},
		Spec: v1alpha1.SubscriptionSpec{
			OfferingRef:  v1alpha1.ObjectReference{Namespace: catalogue, Name: offeringName},
			UsageSources: []v1alpha1.UsageSource{{Namespace: fmt.Sprintf("ns-%d", n)}},
		},
		Status: v1alpha1.SubscriptionStatus{ActivatedAt: &written},
	}
}

// offering returns the shared Offering, which has a fee and two meters.
func offering() v1alpha1.Offering {
	return v1alpha1.Offering{
		ObjectMeta: metav1.ObjectMeta{Namespace: catalogue, Name: offeringName, UID: "10000000-0000-4000-8000-000000000001", Generation: 1},
		Spec: v1alpha1.OfferingSpec{Pricing: v1alpha1.Pricing{
			SubscriptionFee: &v1alpha1.SubscriptionFee{TickAlignment: v1alpha1.TickAlignmentHourBoundary, Period: "1", PriceMicros: 1000},
			ResourcePricing: []v1alpha1.Meter{{Name: v1alpha1.MeterCPUHour}, {Name: v1alpha1.MeterRAMGbHour}},
		}},
	}
}

// stubAPI is a stateless API server that generates Subscriptions on demand and
// discards status patches.
//
// The fuller fake in package memapi would distort the throughput benchmarks: it
// decodes, copies and stores every patch on the CPUs that the timed process uses,
// while their baseline makes no API request. The benchmark in hourly.go measures
// status writes on a real API server.
type stubAPI struct {
	size    int
	patched atomic.Int64
}

func (a *stubAPI) handler() http.Handler {
	mux := http.NewServeMux()
	respond := func(object any) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { reply(w, object) }
	}
	version := metav1.GroupVersionForDiscovery{GroupVersion: v1alpha1.GroupVersion.String(), Version: v1alpha1.GroupVersion.Version}
	group := metav1.APIGroup{Name: v1alpha1.GroupVersion.Group, Versions: []metav1.GroupVersionForDiscovery{version}, PreferredVersion: version}
	group.APIVersion, group.Kind = "v1", "APIGroup"
	resources := metav1.APIResourceList{TypeMeta: metav1.TypeMeta{Kind: "APIResourceList", APIVersion: "v1"}, GroupVersion: v1alpha1.GroupVersion.String()}
	for _, kind := range []string{"Subscription", "Offering", "PriceBook", "CostJob"} {
		singular := strings.ToLower(kind)
		resources.APIResources = append(resources.APIResources, metav1.APIResource{
			Name: singular + "s", SingularName: singular, Namespaced: true, Kind: kind, Verbs: metav1.Verbs{"get", "list", "patch"},
		})
	}
	path := "/apis/" + v1alpha1.GroupVersion.String()
	mux.HandleFunc("GET /api", respond(metav1.APIVersions{TypeMeta: metav1.TypeMeta{Kind: "APIVersions"}, Versions: []string{"v1"}}))
	mux.HandleFunc("GET /apis", respond(metav1.APIGroupList{TypeMeta: metav1.TypeMeta{Kind: "APIGroupList", APIVersion: "v1"}, Groups: []metav1.APIGroup{group}}))
	mux.HandleFunc("GET /apis/"+v1alpha1.GroupVersion.Group, respond(group))
	mux.HandleFunc("GET "+path, respond(resources))

	offerings := &v1alpha1.OfferingList{Items: []v1alpha1.Offering{offering()}}
	offerings.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("OfferingList"))
	books := &v1alpha1.PriceBookList{}
	books.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("PriceBookList"))
	jobs := &v1alpha1.CostJobList{}
	jobs.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("CostJobList"))
	mux.HandleFunc("GET "+path+"/offerings", respond(offerings))
	mux.HandleFunc("GET "+path+"/pricebooks", respond(books))
	mux.HandleFunc("GET "+path+"/costjobs", respond(jobs))
	mux.HandleFunc("GET "+path+"/subscriptions", a.list)
	mux.HandleFunc("PATCH "+path+"/namespaces/{namespace}/subscriptions/{name}/status", a.patch)
	return mux
}

func (a *stubAPI) list(w http.ResponseWriter, r *http.Request) {
	from, _ := strconv.Atoi(r.URL.Query().Get("continue")) // An empty token means the first page.
	limit, err := strconv.Atoi(r.URL.Query().Get("limit"))
	if err != nil {
		limit = a.size
	}
	page := &v1alpha1.SubscriptionList{}
	page.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("SubscriptionList"))
	to := min(from+limit, a.size)
	for n := from; n < to; n++ {
		page.Items = append(page.Items, subscription(n))
	}
	if to < a.size {
		page.Continue = strconv.Itoa(to)
	}
	reply(w, page)
}

// patch counts the request and echoes its body.
func (a *stubAPI) patch(w http.ResponseWriter, r *http.Request) {
	a.patched.Add(1)
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(body) // Fails only if the client disconnected.
}

func reply(w http.ResponseWriter, object any) {
	text, err := json.Marshal(object)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(text) // Fails only if the client disconnected.
}
