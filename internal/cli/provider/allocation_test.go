package provider

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestAllocationMode runs the collector as a process against a real API server and
// database, and checks its exit code and execution record. Each run fetches six
// hours: the current one and HOURS_LOOKBACK=5.
func TestAllocationMode(t *testing.T) {
	empty := func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, `{"code":200,"data":[{}]}`) }
	launched := make(chan *process, 1) // The process to terminate.

	cases := map[string]struct {
		reason  string
		handler http.HandlerFunc
		without string // A variable to unset.
		locked  bool
		idTaken bool // Another cluster has claimed the cluster ID.
		drained bool // Send SIGTERM at the first OpenCost request.
		code    int
		output  string
		record  string // Status and beginning of the error of the one record.
	}{
		"Success": {
			reason:  "A run succeeds if every hour was fetched, even if it is empty.",
			handler: empty,
			record:  "Success ",
		},
		"HourFails": {
			reason:  "An hour that failed fails the run, so that its Job shows it.",
			handler: func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "no", http.StatusServiceUnavailable) },
			code:    1,
			output:  "cannot collect 6 of 6 hours",
			record:  "Failed cannot collect 6 of 6 hours",
		},
		"Interrupted": {
			reason: "SIGTERM stops the run, which still writes its execution record.",
			handler: func(_ http.ResponseWriter, r *http.Request) {
				select {
				case p := <-launched:
					if err := p.Process.Signal(syscall.SIGTERM); err != nil {
						t.Error(err)
					}
				case <-r.Context().Done():
				}
				<-r.Context().Done()
			},
			drained: true,
			code:    1,
			output:  "the run was interrupted",
			record:  "Failed the run was interrupted",
		},
		"AnotherIsRunning": {
			reason:  "A run that cannot get the lock succeeds without an execution record.",
			handler: empty,
			locked:  true,
		},
		"AnotherCluster": {
			reason:  "A run fails if another cluster owns its cluster ID (opencost#3823).",
			handler: empty,
			idTaken: true,
			code:    1,
			output:  `cannot use cluster id "default": it belongs to another cluster`,
			record:  `Failed cannot use cluster id "default": it belongs to another cluster`,
		},
		"NoOpenCost": {
			reason:  "The error names the missing variable.",
			handler: empty,
			without: "OPENCOST_CONNECTION_STRING",
			code:    2,
			output:  "OPENCOST_CONNECTION_STRING",
		},
	}

	config := apitest.Kubeconfig(t, "collector")
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			kube, database := apitest.Client(t), pgtest.Database(t)
			costJob := &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: apitest.Namespace(t, kube), Name: "hourly"}}
			if err := kube.Create(t.Context(), costJob); err != nil {
				t.Fatal(err)
			}
			opencost := httptest.NewServer(tc.handler)
			t.Cleanup(opencost.Close)
			env := []string{
				runMainEnv + "=yes", "KUBECONFIG=" + config, "COSTJOB_NAMESPACE=" + costJob.Namespace, "COSTJOB_NAME=" + costJob.Name,
				"POSTGRES_CONNECTION_STRING=" + database.DSN, "OPENCOST_CONNECTION_STRING=" + opencost.URL,
				"HOURS_LOOKBACK=5", "TMPDIR=" + t.TempDir(),
			}
			env = slices.DeleteFunc(env, func(v string) bool { return tc.without != "" && strings.HasPrefix(v, tc.without+"=") })

			if tc.idTaken {
				env = append(env, "CLUSTER_IDENTITY=the second")
				if err := postgres.ClaimCluster(t.Context(), database.Pool, postgres.Owner{ClusterID: "default", Identity: "the first"}); err != nil {
					t.Fatal(err)
				}
			}

			var code int
			var p *process
			collect := func(context.Context) error {
				p = launch(t, env, "--mode="+modeAllocation)
				if tc.drained {
					launched <- p
				}
				code = p.exitCode()
				return nil
			}
			if tc.locked {
				env = append(env, "DATABASE_INIT_TIMEOUT=15s") // Also limits the time to connect.
				key := postgres.LockKey{Work: "allocation-collection", Scope: "default"}
				if err := postgres.WithLock(t.Context(), database.Pool, key, time.Minute, collect); err != nil {
					t.Fatal(err)
				}
			} else {
				_ = collect(t.Context())
			}

			if diff := cmp.Diff(tc.code, code); diff != "" || !strings.Contains(p.output.String(), tc.output) {
				t.Errorf("%s\nexit code: -want, +got:\n%s%s", tc.reason, diff, &p.output)
			}
			if tc.drained && p.recordFailed() {
				tc.record = ""
			}
			if err := kube.Get(t.Context(), client.ObjectKeyFromObject(costJob), costJob); err != nil {
				t.Fatal(err)
			}
			record := ""
			if history := costJob.Status.ExecutionHistory; len(history) == 1 {
				record = string(history[0].Status) + " " + history[0].Error
			}
			if !strings.HasPrefix(record, tc.record) || (tc.record == "") != (len(costJob.Status.ExecutionHistory) == 0) {
				t.Errorf("%s\nexecution history = %+v, want %q", tc.reason, costJob.Status.ExecutionHistory, tc.record)
			}
		})
	}
}
