package provider

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// scheduledHour is when the test runs are due, and soonAfter is when they start.
const (
	scheduledHour = "2026-04-01T12:00:00Z"
	soonAfter     = "2026-04-01T12:00:30Z"
)

// A fixture is the API server, database and fake OpenCost for a provider process.
type fixture struct {
	client.Client

	t        *testing.T
	db       pgtest.DB
	dsn      string // Passed to processes; defaults to db.DSN.
	opencost string // Base URL.
}

// newFixture starts a fake OpenCost that returns one full-hour allocation for any
// hour.
func newFixture(t *testing.T) *fixture {
	t.Helper()
	db := pgtest.Database(t)
	opencost := httptest.NewServer(http.HandlerFunc(serveOneAllocation))
	t.Cleanup(opencost.Close)
	return &fixture{Client: apitest.Client(t), t: t, db: db, dsn: db.DSN, opencost: opencost.URL}
}

// run runs a subtest, which owns the resources created during it.
func (g *fixture) run(name string, part func(t *testing.T)) {
	outer := g.t
	defer func() { g.t = outer }()
	outer.Run(name, func(t *testing.T) {
		g.t = t
		part(t)
	})
}

func serveOneAllocation(w http.ResponseWriter, r *http.Request) {
	from, to, _ := strings.Cut(r.URL.Query().Get("window"), ",")
	_, _ = fmt.Fprintf(w, `{"code":200,"data":[{"shop/web-1/app":{"name":"shop/web-1/app","properties":{"controller":"web","controllerKind":"deployment"},`+
		`"window":{"start":%[1]q,"end":%[2]q},"start":%[1]q,"end":%[2]q,"minutes":60,"cpuCoreUsageAverage":0.25}}]}`, from, to)
}

// costJob creates a CostJob in a new namespace.
func (g *fixture) costJob() *v1alpha1.CostJob {
	g.t.Helper()
	j := &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: apitest.Namespace(g.t, g), Name: "hourly"}}
	g.create(j)
	return j
}

func (g *fixture) create(objects ...client.Object) {
	g.t.Helper()
	for _, o := range objects {
		if err := g.Create(g.t.Context(), o); err != nil {
			g.t.Fatal(err)
		}
	}
}

// subscribe creates a Subscription and deletes it on cleanup, because charge runs list
// all namespaces.
func (g *fixture) subscribe(s *v1alpha1.Subscription) {
	g.t.Helper()
	g.create(s)
	t := g.t
	t.Cleanup(func() {
		released := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
		for _, err := range []error{g.Patch(context.Background(), s, released), g.Delete(context.Background(), s)} {
			if client.IgnoreNotFound(err) != nil {
				t.Errorf("cannot remove Subscription %s: %v", s.Name, err)
			}
		}
	})
}

// records returns the status and error of each execution record, newest first.
func (g *fixture) records(j *v1alpha1.CostJob) []string {
	g.t.Helper()
	if err := g.Get(g.t.Context(), client.ObjectKeyFromObject(j), j); err != nil {
		g.t.Fatal(err)
	}
	words := make([]string, 0, len(j.Status.ExecutionHistory))
	for _, r := range j.Status.ExecutionHistory {
		words = append(words, strings.TrimSpace(string(r.Status)+" "+r.Error))
	}
	return words
}

// lines runs a query that returns one text column.
func (g *fixture) lines(sql string, args ...any) []string {
	g.t.Helper()
	rows, err := g.db.Pool.Query(g.t.Context(), sql, args...)
	if err != nil {
		g.t.Fatal(err)
	}
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		g.t.Fatal(err)
	}
	return lines
}

// invariantConfig selects the rows of one cluster ID for invariants.Check.
func (g *fixture) invariantConfig(cluster string) invariants.Config {
	return invariants.Config{API: g, DB: g.db.Pool, Cluster: cluster, Aggregation: collection.DefaultAggregation}
}

// environment returns variables that route database and API server traffic through p.
func (g *fixture) environment(p *faultProxy, cluster string, j *v1alpha1.CostJob) []string {
	g.t.Helper()
	dsn, err := url.Parse(g.dsn)
	if err != nil {
		g.t.Fatal(err)
	}
	dsn.Host = p.listen(g.t, dsn.Host)
	config := apitest.Kubeconfig(g.t, "process")
	text, err := os.ReadFile(config)
	if err != nil {
		g.t.Fatal(err)
	}
	server := strings.Trim(strings.TrimPrefix(apitest.Config(g.t).Host, "https:"), "/")
	_, port, err := net.SplitHostPort(p.listen(g.t, server))
	if err != nil {
		g.t.Fatal(err)
	}
	host, _, err := net.SplitHostPort(server)
	if err != nil {
		g.t.Fatal(err)
	}
	if err := os.WriteFile(config, bytes.ReplaceAll(text, []byte(server), []byte(net.JoinHostPort(host, port))), 0o600); err != nil {
		g.t.Fatal(err)
	}
	env := []string{
		runMainEnv + "=yes", "KUBECONFIG=" + config, "POSTGRES_CONNECTION_STRING=" + dsn.String(), "CLUSTER_ID=" + cluster,
		"OPENCOST_CONNECTION_STRING=" + g.opencost, "OPENCOST_DEPLOYMENT_NAME=opencost", "OPENCOST_DEPLOYMENT_NAMESPACE=opencost",
		"ENABLE_WEBHOOKS=false", "POD_NAMESPACE=default", "SCHEDULED_TIMESTAMP=" + scheduledHour, "TMPDIR=" + g.t.TempDir(),
	}
	if j != nil {
		env = append(env, "COSTJOB_NAMESPACE="+j.Namespace, "COSTJOB_NAME="+j.Name)
	}
	return env
}

// clockOffsetFlag returns the flag that sets a process's clock to an RFC 3339 time.
func clockOffsetFlag(t *testing.T, to string) string {
	t.Helper()
	moment, err := time.Parse(time.RFC3339, to)
	if err != nil {
		t.Fatal(err)
	}
	return "--clock-offset=" + time.Until(moment).Round(time.Second).String()
}

// A process is a provider subprocess and its combined output.
type process struct {
	*exec.Cmd

	t      *testing.T
	output bytes.Buffer
}

func launch(t *testing.T, env []string, args ...string) *process {
	t.Helper()
	p := &process{Cmd: exec.CommandContext(context.Background(), os.Args[0], args...), t: t}
	p.Env, p.Stdout, p.Stderr = env, &p.output, &p.output
	p.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.Process.Kill() }) // It has usually exited already.
	return p
}

// recordFailed reports whether the run could not write its execution record. After
// SIGTERM it has only a few seconds, which a loaded machine may exceed.
func (p *process) recordFailed() bool {
	return strings.Contains(p.output.String(), "cannot record the run")
}

// exitCode waits up to five minutes for the process to exit.
func (p *process) exitCode() int {
	p.t.Helper()
	late := time.AfterFunc(5*time.Minute, func() {
		p.t.Error("timed out waiting for the process to exit")
		_ = p.Process.Signal(syscall.SIGQUIT) // Dump the goroutines.
	})
	defer late.Stop()
	_ = p.Wait() // The caller checks the exit code.
	return p.ProcessState.ExitCode()
}
