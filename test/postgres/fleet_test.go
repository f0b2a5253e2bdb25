package postgres

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/cli/billing"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// plugin runs "kubectl finops --database" on 2027-02-20, expects an exit code and returns
// its output.
func plugin(t *testing.T, code int, dsn, clusterID, args string) string {
	t.Helper()
	stdout, stderr := pluginStreams(t, code, dsn, clusterID, args)
	if code != 0 {
		return stdout + stderr
	}
	return strings.ReplaceAll(stdout, "\r", "")
}

// pluginStreams is like plugin, but returns standard output and standard error.
func pluginStreams(t *testing.T, code int, dsn, clusterID, args string) (out, warnings string) {
	t.Helper()
	var stdout, stderr strings.Builder
	got := billing.Run(t.Context(), strings.Fields(args+" --database"), billing.Environment{
		Getenv: func(name string) string {
			return map[string]string{"POSTGRES_CONNECTION_STRING": dsn, "CLUSTER_ID": clusterID}[name]
		},
		Now:   func() time.Time { return billingtest.At("2027-02-20") },
		Stdin: strings.NewReader(""), Stdout: &stdout, Stderr: &stderr,
	})
	if got != code {
		t.Fatalf("%s: exit code %d, want %d\n%s%s", args, got, code, &stdout, &stderr)
	}
	return stdout.String(), stderr.String()
}

// A member is a server with the guide's roles and the provider's schema.
type member struct {
	*host

	db pgtest.DB
}

func startMember(t *testing.T) member {
	h := startPostgres(t)
	pool, err := postgres.Open(t.Context(), postgres.Config{DSN: h.dsn("finops_owner")})
	must(t, err)
	t.Cleanup(pool.Close)
	query(t, h.dsn("finops_owner"), guideSQL(t, "operations/postgresql.md", "GRANT CONNECT"))
	query(t, h.dsn("postgres"), "CREATE EXTENSION pg_stat_statements; ALTER USER finops_reader PASSWORD 'hunter2'")
	// postgres_fdw lets a role that is not a superuser connect only with a password.
	must(t, os.WriteFile(filepath.Join(h.dir, "data", "pg_hba.conf"), []byte("local all finops_reader scram-sha-256\nlocal all postgres,finops_owner trust\n"), 0o600))
	query(t, h.dsn("postgres"), "SELECT pg_reload_conf()")
	return member{host: h, db: pgtest.DB{Pool: pool, DSN: h.dsn("finops_owner")}}
}

// seed charges two Subscriptions for January and ten days of February, with one hour
// provisional. In January they cost 744 × 3 × price EUR.
func (m member) seed(id, identity string, price int64) (*billingtest.DB, billingtest.Subscription) {
	db := billingtest.AddCluster(m.t, m.db, id, identity)
	const hours = 744 + 240
	var s billingtest.Subscription
	for i, namespace := range []string{"acme", "globex"} {
		s = db.Subscription(billingtest.Subscription{Namespace: namespace, Name: "web"})
		db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01"), Hours: hours, Meter: "cpuHour", Micros: int64(i+1) * price},
			billingtest.Charge{Hour: billingtest.At("2027-02-11"), Meter: "cpuHour", Micros: 1, Provisional: true})
		db.Watermark(s, billingtest.At("2027-02-10T23"))
	}
	return db, s
}

// rowsSent returns the number of rows that the hub has fetched since the last call.
func (m member) rowsSent() int {
	rows, err := strconv.Atoi(query(m.t, m.dsn("postgres"), "SELECT coalesce(sum(rows), 0) FROM pg_stat_statements WHERE query LIKE 'FETCH%'"))
	must(m.t, err)
	query(m.t, m.dsn("postgres"), "SELECT pg_stat_statements_reset()")
	return rows
}

func wantText(t *testing.T, want, got string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("want %q in:\n%s", want, got)
	}
}

func TestFleet(t *testing.T) {
	eu, us, hubHost := startMember(t), startMember(t), startPostgres(t)
	euDB, _ := eu.seed("eu-1", "a", 1000)
	eu.seed("eu-2", "b", 10_000)
	usDB, usWeb := us.seed("us-1", "c", 100_000)
	usDB.Correction(usWeb, "2027-01", "2027-01", "EUR", -200_000)
	usDB.Charge(usWeb, billingtest.Charge{Hour: billingtest.At("2027-01-15"), Meter: "gpuHour", Micros: 7e6, Currency: bill.UnknownCurrency, Details: `{"books": [
		{"currency": "EUR", "quantity": "1", "unitPriceMicros": 2000000}, {"currency": "USD", "quantity": "1", "unitPriceMicros": 5000000}]}`})
	plugin(t, 0, us.db.DSN, "us-1", "close --period 2027-01 --allow HoursMissing,MixedCurrencies")

	admin, hub := hubHost.dsn("postgres"), hubHost.dsn("finops_hub")
	query(t, admin, "CREATE USER finops_hub; GRANT CONNECT, CREATE ON DATABASE finops TO finops_hub")
	define := func(name string, m member) {
		query(t, admin, strings.NewReplacer(" eu ", " "+name+" ", "postgres.eu.example.com", m.dir, "PASSWORD", "hunter2").
			Replace(guideSQL(t, "guides/fleet.md", "CREATE EXTENSION")))
	}
	run := func(code int, args string) string { t.Helper(); return plugin(t, code, hub, "", args) }
	define("eu", eu)
	define("us", us)
	wantText(t, "not a hub", run(1, "bill --fleet"))
	wantText(t, "work on one cluster", run(2, "bill --fleet --forecast"))
	wantText(t, "with the right --schema", run(1, "fleet add eu --schema information_schema"))
	wantText(t, `server "asia" does not exist`, run(1, "fleet add asia"))
	wantText(t, "invalid server name", run(2, `fleet add x";--`))
	for _, name := range []string{"eu", "us", "eu"} {
		run(0, "fleet add "+name)
	}
	wantText(t, "name,id,server,identity\neu-1,eu-1,eu,a\neu-2,eu-2,eu,b\nus-1,us-1,us,c\n", run(0, "fleet list -o csv"))

	t.Run("totals equal the parts", func(t *testing.T) {
		wantText(t, "cluster,currency,total\neu-1,EUR,2.232000\neu-2,EUR,22.320000\nus-1,EUR,225.000000\nus-1,USD,5.000000\n", run(0, "bill --fleet --period 2027-01 -o csv"))
		wantText(t, "namespace,currency,total\nacme,EUR,75.144000\n", run(0, "bill --fleet=us-1,eu-1 -n acme --by namespace --period 2027-01 -o csv"))
		wantText(t, "namespace acmee not found", run(1, "bill --fleet -n acmee"))
		wantText(t, "0.000006 EUR of the total is provisional", run(0, "bill --fleet"))
		for _, command := range []string{
			"bill --from 2027-01-30 --to 2027-03 --by cluster,day,meter,subscription -o csv", "bill --by cluster --final-only -o csv",
			"diff 2027-01 2027-02 --by cluster,namespace -o csv", "bill --months 12 --by cluster,month --accrued -o csv",
			"export --period 2027-01", "export --period 2027-01 -n globex --granularity month", "export --period 2027-02 --include-provisional",
		} {
			header, want, _ := strings.Cut(plugin(t, 0, eu.db.DSN, "eu-1", command), "\n")
			for _, part := range []string{plugin(t, 0, eu.db.DSN, "eu-2", command), plugin(t, 0, us.db.DSN, "us-1", command)} {
				want += strings.TrimPrefix(part, header+"\n")
			}
			if diff := cmp.Diff(header+"\n"+want, run(0, command+" --fleet")); diff != "" || want == "" {
				t.Errorf("%s: -parts, +fleet:\n%s", command, diff)
			}
		}
	})

	// Each Subscription has 744 charges in January and 241 in February.
	t.Run("sums run on the servers", func(t *testing.T) {
		for command, most := range map[string]int{
			"bill --period 2027-01 --by tenant,meter": 100, "bill -n acme": 100, "bill --by day": 200,
			"export --period 2027-01 --granularity month": 200, "export --period 2027-02": 200,
		} {
			_, _ = eu.rowsSent(), us.rowsSent()
			run(0, command+" --fleet")
			if sent := []int{eu.rowsSent(), us.rowsSent()}; slices.Min(sent) == 0 || slices.Max(sent) > most {
				t.Errorf("%s: the servers sent %v rows, want 1 to %d each", command, sent, most)
			}
		}
	})

	t.Run("adjustments add no remote queries", func(t *testing.T) {
		const adjustments = 20
		queries := func() int {
			usDB.Correction(usWeb, "2027-02", "2027-02", "EUR", -1)
			us.rowsSent()
			run(0, "export --period 2027-02 --fleet=us-1")
			n, err := strconv.Atoi(query(t, us.dsn("postgres"), "SELECT sum(calls) FROM pg_stat_statements WHERE query LIKE 'DECLARE%'"))
			must(t, err)
			return n
		}
		before := queries()
		for range adjustments {
			usDB.Correction(usWeb, "2027-02", "2027-02", "EUR", -1)
		}
		if after := queries(); after != before {
			t.Errorf("the export sent %d queries, and %d with more adjustments", before, after)
		}
	})

	// One of four core-hours pays a quarter of 8.00.
	t.Run("an open month has its idle shares", func(t *testing.T) {
		hour := billingtest.At("2027-03")
		usDB.Charge(usDB.Subscription(billingtest.Subscription{Namespace: "sharing", Name: "web", Offering: "catalogue/shared", ShareIdle: true}),
			billingtest.Charge{Hour: hour, Meter: "cpuHour", Micros: 1e6})
		usDB.Measured(hour, "cpuHour", "4")
		usDB.Idle(hour, "cpuHour", 8e6, "EUR")
		wantText(t, "us-1,EUR,3.000000\n", run(0, "bill --fleet --period 2027-03 -o csv"))
	})

	t.Run("clusters whose meters differ", func(t *testing.T) {
		hour := billingtest.At("2027-04")
		for db, unit := range map[*billingtest.DB]string{euDB: "GiB-Hours", usDB: "TiB-Hours"} {
			db.CustomMeter(meter.Custom{Name: "storage", Unit: unit}, hour)
			book := db.CustomBook(`[{"meter": "storage", "price": "0.72", "perMonth": true}]`)
			db.Charge(db.Subscription(billingtest.Subscription{Namespace: "custom", Name: "web", Offering: "catalogue/custom", CustomMeters: []string{"storage"}}),
				billingtest.Charge{Hour: hour, Meter: "storage/ssd", Micros: 1000, ExactPrice: "1000", BookID: book})
		}
		usDB.CustomMeter(meter.Custom{Name: "calls", Unit: "Requests"}, hour)
		usDB.Charge(usWeb, billingtest.Charge{Hour: hour, Meter: "calls", Micros: 400, ExactPrice: "400"})
		wantText(t, "calls,,EUR,0.000400\nstorage,ssd,EUR,0.002000\n", run(0, "bill --fleet --period 2027-04 --by meter,class -o csv"))
		for _, unit := range []string{",GiB-Months,", ",TiB-Months,"} {
			wantText(t, unit, run(0, "export --fleet --period 2027-04 -n custom"))
		}
	})

	t.Run("workloads", func(t *testing.T) {
		usDB.Workloads("shop", billingtest.At("2027-05-20"))
		wantText(t, "\nus-1,shop,EUR,8.000000\nus-1,shop-jobs,EUR,4.000000\nus-1,shop-pay,EUR,9.000000\n",
			run(0, "bill --fleet -n shop --period 2027-05 --by cluster,usage-namespace -o csv"))
	})

	// A charge of 10 with a discount of 10% is 3 short of the minimum.
	t.Run("the export of an account that one cluster has", func(t *testing.T) {
		db := billingtest.AddCluster(t, us.db, "us-3", "e")
		db.Account(billingtest.Account{Name: "initech", Terms: `"discounts": [{"id": "deal", "percent": "10"}], "minimum": {"amount": "12", "currency": "EUR"}`})
		db.Charge(db.Subscription(billingtest.Subscription{Namespace: "initech", Name: "web", NamespaceLabels: billingtest.Tenant("initech")}),
			billingtest.Charge{Hour: billingtest.At("2027-01-10"), Meter: "cpuHour", Micros: 10e6})
		plugin(t, 0, us.db.DSN, "us-3", "close --period 2027-01 --allow HoursMissing")
		const command = "export --period 2027-01 --account initech"
		file := run(0, command+" --fleet")
		if diff := cmp.Diff(plugin(t, 0, us.db.DSN, "us-3", command), file); diff != "" {
			t.Errorf("-cluster, +fleet:\n%s", diff)
		}
		wantText(t, "\n,9.000000,us-3/billingaccounts/initech/", file)
		wantText(t, "\n,3.000000,us-3/billingaccounts/initech/", file)
		wantText(t, `BillingAccount "initech" not found`, run(1, command+" --fleet=us-1"))
		wantText(t, "leave out -n", run(2, command+" --fleet -n initech"))
		wantText(t, "invalid --account", run(2, "export --period 2027-01 --fleet --account="))
	})

	// The amounts are derived in the comment on billingtest.DB.Contract. One cluster has closed January.
	t.Run("accounts", func(t *testing.T) {
		billingtest.AddCluster(t, eu.db, "eu-3", "g").Contract(billingtest.Account{})
		billingtest.AddCluster(t, us.db, "us-4", "f").Contract(billingtest.Account{})
		plugin(t, 0, us.db.DSN, "us-4", "close --period 2027-01 --allow HoursMissing,ChargesNotFinal")
		wantText(t, "\nacme,EUR,60.000000\nglobex,EUR,100.000000\n", run(0, "bill --fleet --period 2027-01 --by account -o csv"))
		wantText(t, "total\neu-3,EUR,30.000000\nus-4,EUR,30.000000\n", run(0, "bill --fleet --period 2027-01 --account acme -o csv"))
		for _, command := range []string{"statements --account acme", "statements us-4-000001", "export --account acme --period 2027-01"} {
			if diff := cmp.Diff(plugin(t, 0, us.db.DSN, "us-4", command), run(0, command+" --fleet=eu-1,us-4")); diff != "" {
				t.Errorf("%s: -cluster, +fleet:\n%s", command, diff)
			}
		}
		wantText(t, `BillingAccount "acme" not found`, run(1, "bill --fleet=eu-1 --account acme"))

		for command, repeated := range map[string]bool{
			"bill --fleet --period 2027-01": true, "diff 2026-12 2027-01 --fleet": true, "statements --fleet=eu-3,us-4": true,
			"export --fleet=eu-3,us-4 --period 2027-01 --account acme": true,
			"bill --fleet --period 2026-12":                            false, "bill --fleet=eu-1,us-4": false, "bill --fleet --account globex": false,
		} {
			_, warnings := pluginStreams(t, 0, hub, "", command)
			for _, commitment := range []string{"a minimum", "a credit", "a pooled allowance"} {
				if strings.Contains(warnings, "BillingAccount acme has "+commitment+" in the clusters eu-3, us-4") != repeated {
					t.Errorf("%s: want a warning of %s: %t, got %q", command, commitment, repeated, warnings)
				}
			}
		}
	})

	t.Run("nothing counts twice", func(t *testing.T) {
		define("copy", us)
		run(0, "fleet add copy")
		wantText(t, "DuplicateCluster", run(3, "bill --fleet"))
		wantText(t, "us-1@copy", run(0, "bill --fleet=us-1@copy"))
		wantText(t, `cluster "us-2" not found`, run(1, "bill --fleet=us-2"))

		query(t, admin, "DROP SERVER copy CASCADE")
		wantText(t, `cannot read server "copy"`, run(1, "bill --fleet"))
		run(0, "fleet remove copy")
		wantText(t, "not found", run(1, "fleet remove copy"))
	})

	t.Run("clusters with the same ID", func(t *testing.T) {
		us.seed("eu-2", "d", 1)
		wantText(t, "eu-2@eu,EUR,22.320000\neu-2@us,EUR,0.002232\n", run(0, "bill --fleet --period 2027-01 -o csv"))
		wantText(t, "AmbiguousCluster", run(3, "export --fleet --period 2027-01"))
	})

	t.Run("a rebuilt cluster", func(t *testing.T) {
		// Its database is a copy, or is new and has a status from a backup.
		const add = `INSERT INTO subscriptions (cluster_id, uid, compatibility_root, namespace, name, generation, content_hash, spec,
			offering_namespace, offering_name, valid_from) VALUES ($1, $2, $3, 'acme', 'db', 1, 'x', '{}', 'acme', 'plan', now())`
		const root, child, restored = "10000000-0000-4000-8000-000000000000", "20000000-0000-4000-8000-000000000000", "30000000-0000-4000-8000-000000000000"
		for id, uids := range map[string][2]string{"copied": {child, ""}, "restored": {restored, root}} {
			billingtest.AddCluster(t, eu.db, id, id+"-old").Exec(add, id, child, root)
			billingtest.AddCluster(t, us.db, id, id+"-new").Exec(add, id, uids[0], uids[1])
			wantText(t, "DuplicateCluster", run(3, "bill --fleet="+id))
			run(0, "bill --fleet="+id+"@us")
		}
	})

	t.Run("a missing part is an error", func(t *testing.T) {
		const january = "bill --fleet=eu-1,us-1 --period 2027-01"
		retained := run(0, january)
		euDB.Exec("DROP TABLE " + query(t, eu.db.DSN, "SELECT tableoid::regclass FROM subscription_charges ORDER BY window_start LIMIT 1"))
		wantText(t, retained, run(0, january)) // From the sums.
		euDB.Exec("DELETE FROM stored_charge_sums WHERE month = '2027-01-01Z'")
		wantText(t, "eu-1: 2027-01", run(3, january))

		euDB.Exec("UPDATE finops_schema_migrations SET version = version + 1")
		wantText(t, "use the same release", run(1, "bill --fleet"))
		euDB.Exec("UPDATE finops_schema_migrations SET version = version - 1")

		// The previous release has no custom meters.
		euDB.Exec("UPDATE finops_schema_migrations SET version = version - 2; ALTER TABLE custom_meters RENAME TO absent")
		for _, command := range []string{"export --fleet --period 2027-02", "fleet add eu"} {
			wantText(t, "use the same release", run(1, command))
		}
		euDB.Exec("UPDATE finops_schema_migrations SET version = version + 2; ALTER TABLE absent RENAME TO custom_meters")

		us.run("pg_ctl", "stop", "-D", "data", "-m", "immediate")
		file := filepath.Join(t.TempDir(), "fleet.csv")
		for _, command := range []string{"bill --fleet", "diff 2027-02-01 2027-02-02 --fleet", "fleet list", "export --fleet --period 2027-02 --file " + file} {
			out := run(1, command)
			if wantText(t, `cannot read server "us"`, out); strings.Contains(out, "EUR") || strings.Contains(out, "hunter2") {
				t.Errorf("%s printed an amount or the password:\n%s", command, out)
			}
		}
		if _, err := os.Stat(file); !os.IsNotExist(err) {
			t.Errorf("the failed export left a file: %v", err)
		}
		run(0, "fleet remove us")
		wantText(t, "cluster copied,eu-1,eu-2,eu-3,restored\n", run(0, "bill --fleet"))
	})
}
