package api

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

var testNow = billingtest.At("2027-02-03")

func handlerOf(db *store.Store) *Handler {
	return &Handler{Store: func(context.Context) (*store.Store, error) { return db, nil }, Now: func() time.Time { return testNow }}
}

func call(ctx context.Context, h http.Handler, method, path string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequestWithContext(ctx, method, Prefix+"/"+path, nil))
	return w
}

func TestInvalidParametersAreNamed(t *testing.T) {
	for path, want := range map[string]string{
		"bills?period=January":                            "period",
		"bills?period=":                                   "period",
		"bills?period=%zz":                                "period",
		"bills?period=2027-01&period=2027-02":             "period",
		"bills?period=2027-01&to=2027-02":                 "period",
		"bills?from=2027-01":                              "to",
		"bills?to=2027-01":                                "from",
		"bills?from=2027-01&to=2027-01":                   "to",
		"bills?by=team&final-only=yes":                    "by final-only",
		"bills?compare=2027-01&subscription=a/b":          "subscription",
		"bills?watch=true":                                "watch",
		"bills?forecast=true&period=2027-01":              "forecast",
		"bills?forecast=true&final-only=true":             "forecast",
		"namespaces/a/bills?namespace=":                   "namespace",
		"explanations?meter=CPU":                          "subscription period meter",
		"statements?format=pdf":                           "format",
		"statements?draft=true":                           "draft",
		"statements?draft=true&period=2027-01&number=1":   "draft",
		"statements?draft=true&period=2027-01&format=csv": "format",
		"statements?format=xlsx":                          "format",
		"statements?number=%00&period=2027-01-01":         "number period",
		"exports?format=x&granularity=x&focus-version=1":  "period format granularity focus-version",
		"impacts?subscription=a/b,c":                      "subscription",
	} {
		w := call(t.Context(), handlerOf(nil), http.MethodGet, path)
		var status metav1.Status
		if err := json.Unmarshal(w.Body.Bytes(), &status); err != nil {
			t.Fatal(err)
		}
		var fields []string
		for _, c := range status.Details.Causes {
			fields = append(fields, c.Field)
		}
		if w.Code != http.StatusBadRequest || strings.Join(fields, " ") != want {
			t.Errorf("%s: got %d %s, want 400 for %s", path, w.Code, w.Body, want)
		}
	}
}

func TestProxyForwardsOnlyReports(t *testing.T) {
	upstream := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header.Get("Authorization"), r.Header.Get("Impersonate-User"))
	}))
	defer upstream.Close()
	c, err := NewClient(&rest.Config{Host: upstream.URL, BearerToken: "own"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	withHeaders := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header = http.Header{"Authorization": {"Bearer other"}, "Impersonate-User": {"admin"}}
		c.Proxy().ServeHTTP(w, r)
	})
	for line, want := range map[string]int{
		"GET bills": 200, "POST bills": 405, "GET bills/x": 404, "GET ../../../api/v1/secrets": 404, "GET namespaces/../bills": 404, "GET namespaces//bills": 404,
	} {
		method, path, _ := strings.Cut(line, " ")
		if w := call(t.Context(), withHeaders, method, path); w.Code != want || want == http.StatusOK && w.Body.String() != "Bearer own" {
			t.Errorf("%s: got %d %s, want %d", line, w.Code, w.Body, want)
		}
	}
}

// A query that outlived its request would escape the limit on concurrent reports.
func TestExpiredRequestCancelsItsQuery(t *testing.T) {
	db := billingtest.New(t)
	tx, err := db.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(t.Context()) }()
	if _, err := tx.Exec(t.Context(), "LOCK TABLE subscription_charges"); err != nil {
		t.Fatal(err)
	}
	awaitBlocked := func(want int) {
		// It gives up before the lock_timeout of 60 s would end the query.
		err := wait.PollUntilContextTimeout(t.Context(), 10*time.Millisecond, 50*time.Second, true, func(ctx context.Context) (done bool, err error) {
			err = db.Pool.QueryRow(ctx, "SELECT count(*) = $1 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'", want).Scan(&done)
			return done, err
		})
		if err != nil {
			t.Fatalf("want %d blocked queries: %v", want, err)
		}
	}
	ctx, expire := context.WithCancel(t.Context())
	code := make(chan int, 1)
	go func() { code <- call(ctx, handlerOf(db.Store), http.MethodGet, "bills").Code }()
	awaitBlocked(1)
	expire()
	if got := <-code; got != http.StatusGatewayTimeout {
		t.Errorf("got %d, want 504", got)
	}
	awaitBlocked(0)
}
