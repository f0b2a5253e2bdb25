// Package stubapi is a stateless API server for charge runs. It generates
// Subscriptions on demand and discards status patches.
//
// Package memapi would distort a timed run: it decodes, copies and stores every patch
// on the CPUs that the run uses.
package stubapi

import (
	"encoding/json"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// A Server serves Size Subscriptions and their Offering.
type Server struct {
	Size         int
	Subscription func(n int) v1alpha1.Subscription
	Offering     v1alpha1.Offering

	// Patched counts the status patches.
	Patched atomic.Int64
}

// Handler returns the server's routes.
func (a *Server) Handler() http.Handler {
	mux := http.NewServeMux()
	respond := func(object any) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { reply(w, object) }
	}
	version := metav1.GroupVersionForDiscovery{GroupVersion: v1alpha1.GroupVersion.String(), Version: v1alpha1.GroupVersion.Version}
	group := metav1.APIGroup{
		TypeMeta:         metav1.TypeMeta{Kind: "APIGroup", APIVersion: "v1"},
		Name:             v1alpha1.GroupVersion.Group,
		Versions:         []metav1.GroupVersionForDiscovery{version},
		PreferredVersion: version,
	}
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

	offerings := &v1alpha1.OfferingList{Items: []v1alpha1.Offering{a.Offering}}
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

func (a *Server) list(w http.ResponseWriter, r *http.Request) {
	from, _ := strconv.Atoi(r.URL.Query().Get("continue")) // An empty token means the first page.
	limit, err := strconv.Atoi(r.URL.Query().Get("limit"))
	if err != nil {
		limit = a.Size
	}
	page := &v1alpha1.SubscriptionList{}
	page.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("SubscriptionList"))
	to := min(from+limit, a.Size)
	for n := from; n < to; n++ {
		page.Items = append(page.Items, a.Subscription(n))
	}
	if to < a.Size {
		page.Continue = strconv.Itoa(to)
	}
	reply(w, page)
}

// patch counts the request and echoes its body.
func (a *Server) patch(w http.ResponseWriter, r *http.Request) {
	a.Patched.Add(1)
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
