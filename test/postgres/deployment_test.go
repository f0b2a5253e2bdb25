package postgres

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

// The Subscription starts at 22:10 on New Year's Eve and is charged at 01:05. It owes
// two fees of 0.40, and half a core at 0.031 for the two hours from 23:00.
var newYear = time.Date(2028, 1, 1, 0, 0, 0, 0, time.UTC)

const (
	totalMicros = "831000"
	totalSQL    = "SELECT sum(amount_micros) FROM subscription_charges WHERE finalized"
)

// serveOpenCost reports one pod, which is in the Subscription's namespace from 23:00.
func serveOpenCost(w http.ResponseWriter, r *http.Request) {
	from, to, _ := strings.Cut(r.URL.Query().Get("window"), ",")
	name := "default/web/app"
	if from < "2027-12-31T23" {
		name = "other/web/app"
	}
	fmt.Fprintf(w, `{"code":200,"data":[{%[1]q:{"name":%[1]q,"window":{"start":%[2]q,"end":%[3]q},"start":%[2]q,"end":%[3]q,
		"minutes":60,"cpuCoreUsageAverage":0.5}}]}`, name, from, to)
}

// programs are the binaries under test.
type programs struct{ provider, plugin string }

// run expects a command to succeed with an output that contains want.
func run(t *testing.T, want, program string, env []string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Env = env
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
		t.Fatalf("%s: %v; want %q in:\n%s", args, err, want, out)
	}
}

func connectTo(dsn string, more ...string) []string {
	return append(more, "POSTGRES_CONNECTION_STRING="+dsn)
}

// charge runs the controller and both collectors. direct is for the test's own queries.
func (p programs) charge(t *testing.T, env []string, direct string) *providertest.Installation {
	in := providertest.Install(t, p.provider, http.HandlerFunc(serveOpenCost))
	in.Env = append(in.Env, env...)
	manifests, err := os.ReadFile("testdata/objects.yaml")
	must(t, err)
	for manifest := range strings.SplitSeq(string(manifests), "---\n") {
		var o unstructured.Unstructured
		must(t, yaml.Unmarshal([]byte(manifest), &o))
		in.Create(&o)
	}
	in.StartController(newYear.Add(-110 * time.Minute))
	await(t, direct, "SELECT count(activated_at) > 0 FROM subscriptions", "t")
	for _, offset := range []time.Duration{-55 * time.Minute, 65 * time.Minute} {
		for _, job := range []string{"allocations", "charges"} {
			if out, err := in.Collect(job, newYear.Add(offset)); err != nil {
				t.Fatalf("%s: %v\n%s", job, err, out)
			}
		}
	}
	await(t, direct, totalSQL, totalMicros)
	await(t, direct, "SELECT count(*) > 0 FROM mv_provider_allocations_summary", "t")
	return in
}

// read runs the commands that only read. December has one fee and 15,500 micros
// (millionths of a euro) of CPU, or 12,500 at the rate of 0.025 proposed in
// prices.yaml.
func (p programs) read(t *testing.T, env []string) {
	t.Helper()
	run(t, totalMicros+" micros in all: 0 differences", p.provider, env, "verify", "--strict")
	run(t, "15500 micros, as recorded", p.provider, env, "explain", "default/shop", "2027-12-31T23")
	run(t, "Total: 0.415500 EUR", p.plugin, env, "--database", "explain", "default/shop", "2027-12-31T23")
	run(t, "EUR,0.415500", p.plugin, env, "--database", "bill", "--period=2027-12", "-ocsv")
	run(t, "EUR,0.015500,0.012500,-0.003000", p.plugin, env, "--database", "what-if", "--period=2027-12", "-f", "testdata/prices.yaml", "-ocsv")
}

// closeDecember runs the kubectl plugin's commands that write: close invoices the
// month, and rerate records the difference that the proposed rate makes.
func (p programs) closeDecember(t *testing.T, env []string) {
	t.Helper()
	flags := []string{"--database", "--period=2027-12", "-ojson", providertest.ClockOffset(newYear.AddDate(0, 0, 2))}
	run(t, `"415500"`, p.plugin, env, append(flags, "close")...)
	run(t, `"-3000"`, p.plugin, env, append(flags, "rerate", "--id=r1", "--reason=test", "--filename=testdata/prices.yaml")...)
}

// guideSQL returns the SQL block of a guide that starts with prefix.
func guideSQL(t *testing.T, page, prefix string) string {
	t.Helper()
	guide, err := os.ReadFile("../../docs/" + page)
	must(t, err)
	block := regexp.MustCompile("(?s)```sql\\s+(" + prefix + ".*?)```").FindSubmatch(guide)
	if block == nil {
		t.Fatalf("the guide has no SQL that starts with %s", prefix)
	}
	return string(block[1])
}

// TestConformanceDeployments bills one Subscription through PgBouncer, and again with
// restricted roles, reading the result from a standby and a logical replica.
func TestConformanceDeployments(t *testing.T) {
	p := programs{providertest.Binary(t), providertest.Program(t, "kubectl-finops")}

	t.Run("PgBouncer", func(t *testing.T) {
		server, pgbouncer := startPostgres(t), tooltest.Path(t, "pgbouncer")
		// Earlier documentation advised this query mode for poolers.
		env := connectTo(startPgBouncer(t, pgbouncer, server)+" default_query_exec_mode=exec", "FINOPS_DB_SCHEMA=billing")
		in := p.charge(t, env, server.dsn("postgres")+" search_path=billing")
		p.read(t, env)
		p.closeDecember(t, env)
		await(t, server.dsn("postgres"), "SELECT count(*) FROM pg_class WHERE relnamespace = 'public'::regnamespace", "0")
		await(t, server.dsn("postgres"), advisoryLocksSQL, "0")

		in.Env = append(in.Env, connectTo(startPgBouncer(t, pgbouncer, server, "pool_mode = transaction"),
			"COSTJOB_NAME=allocations", "COSTJOB_NAMESPACE="+providertest.Namespace)...)
		for _, command := range []string{"migrate", "verify", "--mode=cronjob", "--mode=collectionjob"} {
			if out, err := in.Run(command); err == nil || !strings.Contains(out, "pool_mode=session") {
				t.Errorf("%s in transaction mode: %v\n%s", command, err, out)
			}
		}
	})

	t.Run("RolesAndReplicas", func(t *testing.T) {
		primary, subscriber := startPostgres(t), startPostgres(t)
		admin, copied := primary.dsn("postgres"), subscriber.dsn("postgres")
		run(t, "", p.provider, connectTo(primary.dsn("finops_owner")), "migrate")
		query(t, primary.dsn("finops_owner"), guideSQL(t, "operations/postgresql.md", "GRANT"))

		subscriber.run("pg_dump", "--schema-only", "--no-publications", "-f", "schema.sql", admin)
		subscriber.run("psql", "-X", "-v", "ON_ERROR_STOP=1", "-f", "schema.sql", copied)
		query(t, admin, guideSQL(t, "operations/postgresql.md", "CREATE PUBLICATION"))
		query(t, copied, strings.ReplaceAll(guideSQL(t, "operations/postgresql.md", "SELECT finops_ensure_months"), "now()", "timestamptz '2027-12-15'"))
		query(t, copied, "CREATE SUBSCRIPTION finops CONNECTION '"+admin+"' PUBLICATION finops")
		await(t, copied, "SELECT bool_and(srsubstate IN ('s', 'r')) FROM pg_subscription_rel", "t") // The initial copy is done.

		runner := connectTo(primary.dsn("finops_runner"))
		p.charge(t, runner, admin)
		p.closeDecember(t, runner)
		standby := startStandby(t, primary)
		await(t, standby.dsn("finops_reader"), "SELECT pg_is_in_recovery()", "t")
		p.read(t, connectTo(standby.dsn("finops_reader")))
		await(t, copied, "SELECT count(*) FROM adjustments", "1")
		p.read(t, connectTo(copied))

		// Deleting an object is the only update of its stored versions.
		for _, table := range []string{"offerings", "subscriptions"} {
			query(t, admin, "UPDATE "+table+" SET deleted_at = '2028-01-02'")
			await(t, copied, "SELECT count(deleted_at) > 0 FROM "+table, "t")
		}
	})
}
