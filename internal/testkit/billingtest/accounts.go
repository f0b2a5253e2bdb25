package billingtest

import (
	"cmp"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// An Account is a BillingAccount that selects the namespaces with its name as their tenant label.
type Account struct {
	UID, Name string
	Terms     string    // Further fields of its spec, as the members of a JSON object.
	Tenant    string    // Default: Name.
	At        time.Time // When this version was recorded. Default: 2027-01-01.

	AppliesFrom string // The annotation applies-from.
}

// Tenant returns the namespace labels that an Account selects.
func Tenant(name string) map[string]string { return map[string]string{"stakater.com/tenant": name} }

// Account stores a version and returns it with its defaults. To add a version, change the
// result and store it again.
func (db *DB) Account(a Account) Account {
	db.t.Helper()
	db.lastID++
	a.UID = cmp.Or(a.UID, fmt.Sprintf("%08x-0000-4000-9000-%012d", db.uidPrefix, db.lastID))
	a.At = cmp.Or(a.At, At("2027-01"))
	spec := fmt.Sprintf(`{"namespaceSelector": {"matchLabels": {"stakater.com/tenant": %q}}`, cmp.Or(a.Tenant, a.Name))
	if a.Terms != "" {
		spec += ", " + a.Terms
	}
	if a.AppliesFrom != "" {
		spec += fmt.Sprintf(`, "appliesFrom": %q`, a.AppliesFrom)
	}
	object := postgres.ClusterObject{UID: a.UID, Name: a.Name, Generation: db.lastID, CreatedAt: a.At, Spec: []byte(spec + "}")}
	_, err := postgres.BillingAccounts.Store(db.t.Context(), db.Pool, db.Store.ClusterID, a.At, object, false)
	must(db.t, err)
	return a
}

// DeleteAccount records that an account is gone.
func (db *DB) DeleteAccount(a Account, at time.Time) {
	db.t.Helper()
	must(db.t, postgres.BillingAccounts.MarkDeleted(db.t.Context(), db.Pool, db.Store.ClusterID, at, a.UID))
}

// Contract stores the account acme and its Subscriptions in acme-a and acme-b, with charges in
// January 2027. The one in acme-b is the child of one in globex, which is another account's.
//
// 20 core-hours cost 200, and 10 are included. The discount takes 10 off the other 100. With 20
// for storage, 40 are short of the minimum of 150. A credit pays 120, so acme owes 30.
func (db *DB) Contract(acme Account) Account {
	db.t.Helper()
	acme.Name = "acme"
	acme.Terms = `"discounts": [{"id": "contract", "percent": "10", "meters": ["cpuHour"]}],
		"minimum": {"amount": "150", "currency": "EUR"}, "credits": [{"id": "starter", "amount": "120", "currency": "EUR"}],
		"billTo": {"name": "<b>Acme</b> GmbH", "address": ["Hauptstrasse 1"], "reference": "PO-4711"}`
	member := func(namespace, tenant, parent, scope string, cores int64) Subscription {
		s := db.Subscription(Subscription{
			Namespace: namespace, Name: "app", NamespaceLabels: Tenant(tenant), ParentUID: parent, Offering: "catalogue/" + tenant,
			Meters: `[{"name": "cpuHour", "monthly": {"roundUpTo": "5", "included": "10", "scope": "` + scope + `"}}]`,
		})
		db.Charge(s, Charge{Hour: At("2027-01-10"), Meter: "cpuHour", Quantity: fmt.Sprint(cores), Micros: cores * 10e6})
		return s
	}
	parent := member("globex", "globex", "", "Subscription", 12) // Rounded up to 15, so it costs 50.
	db.Charge(member("acme-a", "acme", "", "Account", 15), Charge{Hour: At("2027-01-10"), Meter: "storage/ssd", Micros: 20e6, ExactPrice: "20e6"})
	member("acme-b", "acme", parent.UID, "Account", 5)
	db.Account(Account{Name: "globex"})
	return db.Account(acme)
}
