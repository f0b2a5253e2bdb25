package api

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// Namespace acme has had three uids. The names of what its current owner must not see
// start with "hidden", and their amounts with 777.
func TestReusedNamespaceName(t *testing.T) {
	const first, second, current = "10000000-0000-4000-8000-000000000000", "20000000-0000-4000-8000-000000000000", "30000000-0000-4000-8000-000000000000"
	db := billingtest.New(t)
	const bind = "INSERT INTO subscription_namespaces (cluster_id, namespace_uid, subscription_uid) VALUES ('default', $1, "
	for _, each := range []struct {
		name, namespaceUID string
		micros             int64
		released, restored bool
	}{
		{"hidden-unbound", "", 777_000_000, true, false},
		{"hidden-former", first, 777_000_000, false, false},
		{"hidden-deleted-then-restored", first, 777_000_000, true, true},
		{"restored-on-a-shared-statement", first, 1_000_000, false, true},
		{"restored", second, 2_000_000, false, true},
		{"new", current, 4_000_000, false, false},
	} {
		s := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: each.name, Released: each.released})
		for _, month := range []string{"2027-01", "2027-02"} {
			db.Charge(s, billingtest.Charge{Hour: billingtest.At(month), Micros: each.micros})
			db.Correction(s, month, month, "EUR", each.micros)
		}
		db.Watermark(s, billingtest.At("2027-02"))
		if each.namespaceUID != "" {
			db.Exec(bind+"$2)", each.namespaceUID, s.UID)
		}
		if each.restored {
			db.Exec(bind+"md5($2)::uuid)", current, s.Name)
			db.Exec("INSERT INTO subscription_restores (cluster_id, uid, original_uid, restored_at) VALUES ('default', md5($1)::uuid, $2, $3)", s.Name, s.UID, testNow)
		}
	}
	// Statements are numbered by namespace uid: none, first, second, current.
	if _, err := statements.Close(t.Context(), db.Store, statements.CloseRequest{Month: bill.MonthNamed("2027-01"), Now: testNow, Allow: statements.Waivable}); err != nil {
		t.Fatal(err)
	}
	get := func(namespaceUID, path string) *httptest.ResponseRecorder {
		h := handlerOf(db.Store)
		if strings.Contains(path, "draft") {
			h.Now = func() time.Time { return billingtest.At("2027-03") }
		}
		h.Admit = func(context.Context, Route) (store.Scope, func(), error) {
			return store.Scope{Namespaces: []string{"acme"}, NamespaceUIDs: []string{namespaceUID}}, func() {}, nil
		}
		return call(t.Context(), h, http.MethodGet, "namespaces/acme/"+path)
	}

	for path, want := range map[string]string{
		"bills":                                `"total":{"EUR":"14000000"}`, // A charge and a correction each of 1, 2 and 4.
		"bills?by=subscription,day":            "acme/restored",
		"bills?compare=2027-01":                `"before":{"EUR":"14000000"}`,
		"statements":                           "default-000003",
		"statements?number=default-000004":     `"total":"8.00"`,
		"statements?period=2027-02&draft=true": `"total":"8.00"`,
		"exports?period=2027-01":               "restored-on-a-shared-statement",
		"exports?period=2027-02":               "acme/new",
		"explanations?period=2027-01&subscription=acme/restored": `"total":{"EUR":"2000000"}`,
	} {
		if body := get(current, path).Body.String(); !strings.Contains(body, want) || strings.Contains(body, "hidden") || strings.Contains(body, "777") {
			t.Errorf("%s: want %s and nothing hidden, got %s", path, want, body)
		}
		if body := get("40000000-0000-4000-8000-000000000000", path).Body.String(); strings.Contains(body, "EUR") {
			t.Errorf("%s: want no amount in a new namespace, got %s", path, body)
		}
	}
	for _, path := range []string{
		"statements?number=default-000001", "statements?number=default-000002",
		"bills?subscription=00000000-0000-4000-8000-000000000001", "explanations?period=2027-01&subscription=acme/hidden-former",
	} {
		if w := get(current, path); w.Code != http.StatusNotFound {
			t.Errorf("%s: got %d %s, want 404", path, w.Code, w.Body)
		}
	}
}

// Namespace acme had another owner, and has been restored twice since. The Subscription
// "added" was created after the first restore, and is the only one that the second restored.
func TestRestoredNamespaceIsOneAccount(t *testing.T) {
	const stranger, first, second, current = "10000000-0000-4000-8000-000000000000", "40000000-0000-4000-8000-000000000000",
		"20000000-0000-4000-8000-000000000000", "30000000-0000-4000-8000-000000000000"
	db := billingtest.New(t)
	const bind = "INSERT INTO subscription_namespaces (cluster_id, namespace_uid, subscription_uid) VALUES ('default', $1, "
	for _, each := range []struct {
		name, namespaceUID, restoredInto string
		micros                           int64
	}{
		{"hidden", stranger, "", 777_000_000},
		{"never-restored", first, "", 1_000_000},
		{"restored", first, second, 2_000_000},
		{"added", second, current, 4_000_000},
		{"new", current, "", 8_000_000},
	} {
		s := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: each.name})
		db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01"), Micros: each.micros}, billingtest.Charge{Hour: billingtest.At("2027-02"), Micros: each.micros})
		db.Watermark(s, billingtest.At("2027-02"))
		db.Exec(bind+"$2)", each.namespaceUID, s.UID)
		if each.restoredInto != "" {
			db.Exec(bind+"md5($2)::uuid)", each.restoredInto, s.Name)
			db.Exec("INSERT INTO restore_evidence (cluster_id, uid, original_uid, kind) VALUES ('default', md5($1)::uuid, $2, 'label')", s.Name, s.UID)
		}
	}
	if _, err := statements.Close(t.Context(), db.Store, statements.CloseRequest{Month: bill.MonthNamed("2027-01"), Now: testNow, Allow: statements.Waivable}); err != nil {
		t.Fatal(err)
	}
	h := handlerOf(db.Store)
	h.Admit = func(context.Context, Route) (store.Scope, func(), error) {
		return store.Scope{Namespaces: []string{"acme"}, NamespaceUIDs: []string{current}}, func() {}, nil
	}
	for path, want := range map[string]struct {
		text  string
		count int
	}{
		"bills?period=2027-01":             {`"total":{"EUR":"15000000"}`, 1},
		"statements":                       {`"number":`, 1},
		"statements?number=default-000002": {`"total":"15.00"`, 1},
		"exports?period=2027-01":           {"default/acme/" + first, 4},
		"exports?period=2027-02":           {"default/acme/" + first, 4},
	} {
		body := call(t.Context(), h, http.MethodGet, "namespaces/acme/"+path).Body.String()
		if strings.Count(body, want.text) != want.count || strings.Contains(body, "hidden") || strings.Contains(body, "777") {
			t.Errorf("%s: want %s %d times and nothing hidden, got %s", path, want.text, want.count, body)
		}
	}
}

// A namespace that exists has an empty bill with a warning, which is the same whether or
// not an earlier namespace of its name had Subscriptions.
func TestNamespaceWithoutSubscriptions(t *testing.T) {
	db := billingtest.New(t)
	db.Subscription(billingtest.Subscription{Namespace: "reused", Name: "web"})
	h := handlerOf(db.Store)
	if w := call(t.Context(), h, http.MethodGet, "bills?namespace=fresh"); w.Code != http.StatusNotFound {
		t.Errorf("a filter for an unknown namespace: got %d %s, want 404", w.Code, w.Body)
	}
	h.Admit = func(_ context.Context, r Route) (store.Scope, func(), error) {
		return store.Scope{Namespaces: r.Namespaces, NamespaceUIDs: []string{"40000000-0000-4000-8000-000000000000"}}, func() {}, nil
	}
	for _, name := range []string{"reused", "fresh"} {
		w := call(t.Context(), h, http.MethodGet, "namespaces/"+name+"/bills")
		want := `299 - "nothing is billed to namespace ` + name + ": no Subscription was ever recorded there"
		if got := w.Header().Get("Warning"); w.Code != http.StatusOK || !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %d with the warning %q, want 200 with %q", name, w.Code, got, want)
		}
	}
}

// A caller gets exactly the drafts whose statements it gets after the close.
func TestDraftsHaveTheScopeOfStatements(t *testing.T) {
	db := billingtest.New(t)
	db.Contract(billingtest.Account{})
	for _, namespace := range []string{"labs", "shop"} {
		db.Charge(db.Subscription(billingtest.Subscription{Namespace: namespace, Name: "web"}), billingtest.Charge{Hour: billingtest.At("2027-01"), Micros: 7e6})
	}
	cases := map[string]struct {
		path  string
		scope store.Scope
		want  string
	}{
		"Cluster":          {"statements", store.Scope{}, "acme 30.00,globex 50.00,labs 7.00,shop 7.00"},
		"WithoutAccounts":  {"statements", store.Scope{NoAccounts: true}, "labs 7.00,shop 7.00"},
		"Namespace":        {"namespaces/labs/statements", store.Scope{Namespaces: []string{"labs"}}, "labs 7.00"},
		"AccountNamespace": {"namespaces/acme-a/statements", store.Scope{Namespaces: []string{"acme-a"}}, ""},
		"Account":          {"billingaccounts/acme/statements", store.Scope{}, "acme 30.00"},
	}
	totals := func(path string, scope store.Scope) string {
		h := handlerOf(db.Store)
		h.Admit = func(context.Context, Route) (store.Scope, func(), error) { return scope, func() {}, nil }
		w := call(t.Context(), h, http.MethodGet, path)
		var list StatementList
		if err := json.Unmarshal(w.Body.Bytes(), &list); err != nil || w.Code != http.StatusOK {
			t.Fatalf("%s: got %d %s, %v", path, w.Code, w.Body, err)
		}
		var all []string
		for _, s := range list.Statements {
			all = append(all, s.Addressee()+" "+s.Total)
		}
		return strings.Join(all, ",")
	}
	for name, tc := range cases {
		if got := totals(tc.path+"?period=2027-01&draft=true", tc.scope); got != tc.want {
			t.Errorf("%s: got the drafts %q, want %q", name, got, tc.want)
		}
	}
	if w := call(t.Context(), handlerOf(db.Store), http.MethodGet, "statements?period=2027-02&draft=true"); w.Code != http.StatusUnprocessableEntity {
		t.Errorf("the running month: got %d %s, want 422", w.Code, w.Body)
	}
	if _, err := statements.Close(t.Context(), db.Store, statements.CloseRequest{Month: bill.MonthNamed("2027-01"), Now: testNow, Allow: statements.Waivable}); err != nil {
		t.Fatal(err)
	}
	for name, tc := range cases {
		if got := totals(tc.path+"?period=2027-01", tc.scope); got != tc.want {
			t.Errorf("%s: got the statements %q, want %q", name, got, tc.want)
		}
	}
	if got := totals("statements?period=2027-01&draft=true", store.Scope{}); got != "" {
		t.Errorf("a closed month has the drafts %q", got)
	}
}
