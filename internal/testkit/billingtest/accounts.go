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
}

// Tenant returns the namespace labels that an Account selects.
func Tenant(name string) map[string]string { return map[string]string{"stakater.com/tenant": name} }

// Account stores a version and returns it with its defaults. To add a version, change the
// result and store it again.
func (db *DB) Account(a Account) Account {
	db.t.Helper()
	db.lastID++
	a.UID, a.At = cmp.Or(a.UID, fmt.Sprintf("%08x-0000-4000-9000-%012d", db.uidPrefix, db.lastID)), cmp.Or(a.At, At("2027-01"))
	spec := fmt.Sprintf(`{"namespaceSelector": {"matchLabels": {"stakater.com/tenant": %q}}`, cmp.Or(a.Tenant, a.Name))
	if a.Terms != "" {
		spec += ", " + a.Terms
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
