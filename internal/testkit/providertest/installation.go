package providertest

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// Namespace holds the CostJobs and the OpenCost Deployment.
const Namespace = "finops-operator-system"

// An Installation is an API server, an initially empty database and an OpenCost
// endpoint. Its processes run as cluster administrators, without webhooks.
type Installation struct {
	Binary string
	API    *apitest.Server
	Client client.Client
	DB     *pgx.Conn
	DSN    string
	Env    []string // Variables of the controller and the commands, as NAME=value.

	t       testing.TB
	hostEnv []string // Replaces the ServiceAccount token and the volumes of a pod.
}

// Install starts the servers. openCostEnv is the environment of the OpenCost Deployment.
func Install(t testing.TB, binary string, openCost http.Handler, openCostEnv ...corev1.EnvVar) *Installation {
	t.Helper()
	ctrllog.SetLogger(logr.Discard()) // Without a logger, envtest prints a stack trace.
	api := apitest.NewServer(t)
	server := httptest.NewServer(openCost)
	t.Cleanup(server.Close)
	dsn := pgtest.Empty(t)
	db, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close(context.Background()) })

	in := &Installation{
		Binary: binary, API: api, Client: api.Client(t), DB: db, DSN: dsn, t: t,
		hostEnv: []string{"KUBECONFIG=" + api.Kubeconfig(t, "provider"), "TMPDIR=" + t.TempDir()},
		Env: []string{
			"POSTGRES_CONNECTION_STRING=" + dsn, "OPENCOST_CONNECTION_STRING=" + server.URL,
			"OPENCOST_DEPLOYMENT_NAME=opencost", "OPENCOST_DEPLOYMENT_NAMESPACE=" + Namespace,
			"POD_NAMESPACE=" + Namespace, "OPERATOR_IMAGE=provider-finops:test", "ENABLE_WEBHOOKS=false",
		},
	}
	labels := map[string]string{"app": "opencost"}
	in.Create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: Namespace}})
	in.Create(&appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: Namespace, Name: "opencost"},
		Spec: appsv1.DeploymentSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "opencost", Image: "opencost", Env: openCostEnv}}},
			},
		},
	})
	return in
}

// Kubeconfig returns the path of an administrator's kubeconfig.
func (in *Installation) Kubeconfig() string { return strings.TrimPrefix(in.hostEnv[0], "KUBECONFIG=") }

// Create creates an object or fails the test.
func (in *Installation) Create(o client.Object) {
	in.t.Helper()
	if err := in.Client.Create(in.t.Context(), o); err != nil {
		in.t.Fatal(err)
	}
}

// Strings runs a query that returns one text column.
func (in *Installation) Strings(sql string, args ...any) []string {
	in.t.Helper()
	rows, err := in.DB.Query(in.t.Context(), sql, args...)
	if err != nil {
		in.t.Fatal(err)
	}
	values, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		in.t.Fatal(err)
	}
	return values
}

// Run runs a command such as verify and returns its combined output.
func (in *Installation) Run(args ...string) (string, error) {
	out, err := in.command(in.Env, args...).CombinedOutput()
	return string(out), err
}

// StartController starts the controller with a clock that runs from now. The
// controller stops when stop is called or the test ends.
func (in *Installation) StartController(now time.Time, flags ...string) (stop func()) {
	in.t.Helper()
	var log bytes.Buffer
	cmd := in.command(in.Env, "--mode=controller", "--health-probe-bind-address=0", "--zap-log-level=error", ClockOffset(now))
	cmd.Args = append(cmd.Args, flags...)
	cmd.Stdout = &log
	cmd.Stderr = &log
	if err := cmd.Start(); err != nil {
		in.t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		err := cmd.Wait()
		if in.t.Failed() {
			in.t.Logf("controller (%v):\n%s", err, &log)
		}
	})
	in.t.Cleanup(stop)
	return stop
}

// Collect runs the collector of a CostJob once, with the arguments and
// variables of its CronJob and a clock that runs from now. It returns the log.
func (in *Installation) Collect(costJob string, now time.Time) (string, error) {
	in.t.Helper()
	var cron batchv1.CronJob
	apitest.Eventually(in.t, "the CronJob of "+costJob, func(ctx context.Context) error {
		return in.Client.Get(ctx, client.ObjectKey{Namespace: Namespace, Name: costJob + "-cronjob"}, &cron)
	})
	container := cron.Spec.JobTemplate.Spec.Template.Spec.Containers[0]
	env := make([]string, 0, len(container.Env))
	for _, v := range container.Env {
		if v.ValueFrom != nil && v.ValueFrom.SecretKeyRef != nil {
			var secret corev1.Secret
			apitest.Eventually(in.t, "the Secret of "+costJob, func(ctx context.Context) error {
				return in.Client.Get(ctx, client.ObjectKey{Namespace: Namespace, Name: v.ValueFrom.SecretKeyRef.Name}, &secret)
			})
			v.Value = string(secret.Data[v.ValueFrom.SecretKeyRef.Key])
		}
		env = append(env, v.Name+"="+v.Value)
	}
	out, err := in.command(env, append(container.Args, ClockOffset(now))...).CombinedOutput()
	return string(out), err
}

// ClockOffset returns the flag that sets the clock of a process to now.
func ClockOffset(now time.Time) string {
	return fmt.Sprint("--clock-offset=", time.Until(now).Round(time.Second))
}

func (in *Installation) command(env []string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(in.t.Context(), in.Binary, args...)
	cmd.Env = slices.Concat(env, in.hostEnv)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}
