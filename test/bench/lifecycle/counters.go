package lifecycle

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"k8s.io/client-go/kubernetes"

	"github.com/provider-finops/provider-finops/test/bench/runner"
)

// counters is a snapshot of the controller's activity.
type counters struct {
	reconciles    float64 // Subscription reconciles, from the controller's metrics.
	writes        float64 // Subscription writes by any client, from the API server's metrics.
	lastStatement float64 // Unix time of the controller's last SQL statement.
}

func (f *fixture) count(ctx context.Context) (counters, error) {
	reconciles, err := f.reconciles(ctx)
	if err != nil {
		return counters{}, err
	}
	writes, err := f.writes(ctx)
	if err != nil {
		return counters{}, err
	}
	statement, err := f.lastStatement(ctx)
	if err != nil {
		return counters{}, err
	}
	return counters{reconciles, writes, statement}, nil
}

func (f *fixture) reconciles(ctx context.Context) (float64, error) {
	text, err := f.controller.Metrics(ctx)
	if err != nil {
		return 0, err
	}
	return sum(text, "controller_runtime_reconcile_total{", `controller="subscription"`), nil
}

// metricStates reads the Subscription counts from the controller's metrics. It
// reports none as ready while any fails an activation check (gate).
func (f *fixture) metricStates(ctx context.Context) (states, error) {
	text, err := f.controller.Metrics(ctx)
	in := func(state string) int { return int(sum(text, "finops_subscriptions{", `state="`+state+`"`)) }
	gateFailures := int(sum(text, "finops_subscription_gate_failures{"))
	s := states{ready: in("active"), deactivated: in("ended") + in("deleting")}
	if gateFailures > 0 {
		s.ready = 0
	}
	return s, err
}

func (f *fixture) apiMetrics(ctx context.Context) ([]byte, error) {
	c, err := kubernetes.NewForConfig(f.server.Config)
	if err != nil {
		return nil, fmt.Errorf("cannot create a client: %w", err)
	}
	text, err := c.RESTClient().Get().AbsPath("/metrics").DoRaw(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot read the API server's metrics: %w", err)
	}
	return text, nil
}

// describeRequests counts the requests between two scrapes of the API server.
func describeRequests(before, after []byte) string {
	count := func(resource string, verbs ...string) (n float64) {
		for _, verb := range verbs {
			labels := []string{`,resource="` + resource + `"`, `verb="` + verb + `"`}
			n += sum(after, "apiserver_request_total{", labels...) - sum(before, "apiserver_request_total{", labels...)
		}
		return n
	}
	return fmt.Sprintf("API requests: %.0f writes to Subscriptions, %.0f uncached reads, %.0f events",
		count("subscriptions", "POST", "PUT", "PATCH", "APPLY", "DELETE"),
		count("subscriptions", "GET", "LIST")+count("offerings", "GET", "LIST"), count("events", "POST", "PATCH"))
}

// writes counts successful writes only, because a conflict changes nothing.
func (f *fixture) writes(ctx context.Context) (float64, error) {
	text, err := f.apiMetrics(ctx)
	var n float64
	for _, verb := range []string{"PATCH", "APPLY", "PUT", "UPDATE"} {
		n += sum(text, "apiserver_request_total{", `code="200"`, `resource="subscriptions"`, `verb="`+verb+`"`)
	}
	return n, err
}

// sum adds up the samples of a metric that have all the given labels.
func sum(text []byte, metric string, labels ...string) float64 {
	var total float64
	lines := bufio.NewScanner(bytes.NewReader(text))
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		line := lines.Text()
		if !strings.HasPrefix(line, metric) {
			continue
		}
		all := true
		for _, l := range labels {
			all = all && strings.Contains(line, l)
		}
		if value, err := strconv.ParseFloat(line[strings.LastIndexByte(line, ' ')+1:], 64); all && err == nil {
			total += value
		}
	}
	return total
}

// lastStatement returns the Unix time of the controller's last SQL statement.
// PostgreSQL's counters lag by seconds, so they cannot be used instead. The query
// for collection progress runs every minute, outside any reconcile, and is
// excluded.
func (f *fixture) lastStatement(ctx context.Context) (float64, error) {
	var last float64
	err := runner.WithAdmin(ctx, f.env, func(c *pgx.Conn) error {
		return c.QueryRow(ctx, `SELECT coalesce(extract(epoch FROM max(query_start)), 0)::float8
			FROM pg_stat_activity WHERE datname = $1 AND application_name LIKE 'provider-finops%' AND query !~ 'allocation_hours|usage_claims'`, f.db.Name).Scan(&last)
	})
	return last, err
}
