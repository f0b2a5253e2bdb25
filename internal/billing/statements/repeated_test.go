package statements_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// clusterWarnings returns the warnings of January's close that concern other clusters.
func (f fixture) clusterWarnings(db *store.Store, dryRun bool) []string {
	q := closeRequest("2027-01", statements.ReasonHoursMissing, statements.ReasonChargesNotFinal)
	q.DryRun = dryRun
	result, err := statements.Close(f.t.Context(), db, q)
	f.must(err)
	var texts []string
	for _, w := range result.Warnings {
		switch w.Reason {
		case statements.ReasonContractInSeveralClusters:
			text, _, _ := strings.Cut(w.Message, ", and each")
			texts = append(texts, text)
		case statements.ReasonClustersNotChecked:
			texts = append(texts, w.Reason)
		}
	}
	return texts
}

func TestCloseWarnsOfAContractInSeveralClusters(t *testing.T) {
	const (
		minimum = `"minimum": {"amount": "800", "currency": "EUR"%s}`
		pooled  = `[{"name": "cpuHour", "monthly": {"included": "10", "scope": "Account"}}]`
	)
	f := newFixture(t)
	f.Contract(billingtest.Account{}) // acme has all three commitments; globex has none.
	for id, add := range map[string]func(*billingtest.DB){
		"same": func(db *billingtest.DB) { db.Contract(billingtest.Account{}) },
		"minimum": func(db *billingtest.DB) {
			db.Account(billingtest.Account{Name: "acme", Terms: fmt.Sprintf(minimum, "")})
		},
		"stranger": func(db *billingtest.DB) {
			db.Account(billingtest.Account{Name: "globex", Terms: fmt.Sprintf(minimum, "")})
		},
		"later": func(db *billingtest.DB) {
			db.Account(billingtest.Account{Name: "acme", Terms: fmt.Sprintf(minimum, `, "from": "2027-02"`)})
		},
		"left": func(db *billingtest.DB) { db.DeleteAccount(db.Contract(billingtest.Account{}), at("2027-01-20")) },
		"unpooled": func(db *billingtest.DB) {
			db.Account(billingtest.Account{Name: "acme", At: at("2026-12")})
			db.Subscription(billingtest.Subscription{Namespace: "a", Name: "other", NamespaceLabels: billingtest.Tenant("globex"), Meters: pooled})
			db.Subscription(billingtest.Subscription{
				Namespace: "b", Name: "ended", NamespaceLabels: billingtest.Tenant("acme"), Meters: pooled, ActivatedAt: at("2026-12"), DeactivatedAt: at("2027-01"),
			})
		},
	} {
		add(billingtest.AddCluster(t, f.DB.DB, id, id))
	}
	billingtest.AddCluster(t, f.DB.DB, "former-id", "test").Contract(billingtest.Account{}) // This cluster's identity.
	f.want(f.clusterWarnings(f.Store, true),
		"BillingAccount acme has a credit in the clusters default, same",
		"BillingAccount acme has a minimum in the clusters default, minimum, same",
		"BillingAccount acme has a pooled allowance in the clusters default, same")

	f.Exec(`INSERT INTO billing_accounts (cluster_id, generation, created_at, valid_from, uid, name, spec)
		VALUES ('damaged', 1, '2027-01-01', now(), gen_random_uuid(), 'acme', '{"minimum": 1}')`)
	f.want(f.clusterWarnings(f.Store, false), statements.ReasonClustersNotChecked)
}

// The role may only read and insert. With row-level security, it sees only its cluster.
func TestCloseWithoutAccessToOtherClusters(t *testing.T) {
	f := newFixture(t)
	f.Contract(billingtest.Account{})
	billingtest.AddCluster(t, f.DB.DB, "other", "other").Contract(billingtest.Account{})

	dsn, _ := pgtest.Role(t, f.DB.DB)
	u, err := url.Parse(dsn)
	f.must(err)
	role := u.User.Username()
	admin := pgtest.Admin(t)
	admin.Database = strings.TrimPrefix(u.Path, "/")
	superuser, err := pgx.ConnectConfig(t.Context(), admin)
	f.must(err)
	run := func(sql string) {
		_, err := superuser.Exec(t.Context(), sql)
		f.must(err)
	}
	defer func() {
		run("DROP OWNED BY " + role)
		f.must(superuser.Close(t.Context()))
	}()
	run(fmt.Sprintf("REVOKE %s FROM %s; GRANT CONNECT ON DATABASE %s TO %[2]s; GRANT USAGE ON SCHEMA public TO %[2]s; GRANT SELECT, INSERT ON ALL TABLES IN SCHEMA public TO %[2]s",
		pgx.Identifier{f.Pool.Config().ConnConfig.User}.Sanitize(), role, admin.Database))
	limited := *f.Store
	limited.Pool, err = pgxpool.New(t.Context(), dsn)
	f.must(err)
	defer limited.Pool.Close()
	if got := f.clusterWarnings(&limited, true); len(got) != 3 {
		t.Errorf("got %q, want a warning for each commitment", got)
	}

	for _, table := range []string{"cluster_ids", "billing_accounts", "offerings", "subscriptions"} {
		run(fmt.Sprintf("ALTER TABLE %s ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON %[1]s USING (cluster_id = 'default')", table))
	}
	f.want(f.clusterWarnings(&limited, false))
}
