package upgrade

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apiproxy"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

const (
	previousRelease = "5b63da5"

	// subscriptions is small, so that the objects do not hide the binary's own memory.
	subscriptions = 100
	restarts      = 5

	// idlePeriod without a request ends a run.
	idlePeriod = 2 * time.Second

	// smokeScale is the scale below which a run only checks that the benchmark works.
	// It then needs no Git history, which a CI checkout may lack.
	smokeScale = 0.01
)

// A comparison holds the samples of both releases.
type comparison struct {
	baseline          string
	previous, current release
}

// A release is a binary with its own database, and its samples, one per restart.
type release struct {
	runner *runner.Runner
	dsn    string

	requests  sets.Set[string] // "METHOD path" in all restarts.
	counts    []int
	mebibytes []float64
}

func compare(ctx context.Context, env *bench.Env) (_ *comparison, err error) {
	current, err := runner.New(ctx, env, "upgrade")
	if err != nil {
		return nil, err
	}
	defer current.Close()
	c := &comparison{baseline: "the same binary at this scale", previous: release{runner: current}, current: release{runner: current}}
	if env.Scale >= smokeScale {
		c.baseline = "commit " + previousRelease
		if c.previous.runner, err = buildPrevious(ctx, env, current.Dir); err != nil {
			return nil, err
		}
		defer c.previous.runner.Close()
	}
	api, err := current.StartAPIServer()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, api.Stop()) }()
	if err := createSubscriptions(ctx, api.Client, env.Scaled(subscriptions)); err != nil {
		return nil, err
	}
	return c, c.measure(ctx, env, api)
}

func (c *comparison) measure(ctx context.Context, env *bench.Env, api *runner.APIServer) error {
	both := []*release{&c.previous, &c.current}
	for _, r := range both {
		db, err := runner.EmptyDatabase(ctx, env, "upgrade")
		if err != nil {
			return err
		}
		env.Cleanup(db.Drop)
		r.dsn, r.requests = db.DSN, sets.New[string]()
		// The first run migrates the database and activates the Subscriptions.
		if _, _, err := r.runUntilIdle(ctx, api); err != nil {
			return err
		}
	}
	for _, r := range slices.Repeat(both, env.Scaled(restarts)) {
		sent, mebibytes, err := r.runUntilIdle(ctx, api)
		if err != nil {
			return err
		}
		for _, request := range sent {
			r.requests.Insert(request.Method + " " + request.Path)
		}
		r.counts, r.mebibytes = append(r.counts, len(sent)), append(r.mebibytes, mebibytes)
	}
	return nil
}

// buildPrevious builds the previous release from the Git history, in dir.
func buildPrevious(ctx context.Context, env *bench.Env, dir string) (*runner.Runner, error) {
	archive := filepath.Join(dir, "previous.tar")
	for _, args := range [][]string{
		{"git", "archive", "--prefix=previous/", "--output=" + archive, previousRelease},
		{"tar", "-C", dir, "-xf", archive},
	} {
		if out, err := exec.CommandContext(ctx, args[0], args[1:]...).CombinedOutput(); err != nil {
			return nil, fmt.Errorf("cannot extract commit %s; use a clone with the full history: %w\n%s", previousRelease, err, out)
		}
	}
	return runner.NewFrom(ctx, env, "previous", filepath.Join(dir, "previous"))
}

// runUntilIdle runs the controller until every Subscription is active and its
// requests have stopped.
func (r *release) runUntilIdle(ctx context.Context, api *runner.APIServer) (sent []apiproxy.Request, mebibytes float64, err error) {
	kubeconfig := filepath.Join(r.runner.Dir, "recorded.kubeconfig")
	recorder, err := apiproxy.NewRecorder(api.Config, kubeconfig)
	if err != nil {
		return nil, 0, err
	}
	defer recorder.Close()
	controller, err := r.runner.StartController(ctx, kubeconfig, r.dsn)
	if err != nil {
		return nil, 0, err
	}
	last := time.Now()
	waitErr := wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, 3*time.Minute, false, func(ctx context.Context) (bool, error) {
		if more := recorder.Take(); len(more) > 0 {
			sent, last = append(sent, more...), time.Now()
		}
		if time.Since(last) < idlePeriod {
			return false, nil
		}
		var list v1alpha1.SubscriptionList
		err := errors.Join(controller.Err(), api.Client.List(ctx, &list))
		return !slices.ContainsFunc(list.Items, func(s v1alpha1.Subscription) bool { return s.Status.ActivatedAt == nil }), err
	})
	peak, err := controller.PeakMemory()
	return sent, peak.MiB(), errors.Join(waitErr, err, controller.Stop())
}

func createSubscriptions(ctx context.Context, c client.Client, count int) error {
	type object = map[string]any
	create := func(kind, name string, spec object) error {
		return c.Create(ctx, &unstructured.Unstructured{Object: object{
			"apiVersion": v1alpha1.GroupVersion.String(), "kind": kind, "metadata": object{"namespace": "default", "name": name}, "spec": spec,
		}})
	}
	err := create("Offering", "web", object{"pricing": object{"subscriptionFee": object{"tickAlignment": "ActivatedAt", "period": "1h", "priceMicros": int64(250_000)}}})
	for i := 0; i < count && err == nil; i++ {
		err = create("Subscription", fmt.Sprintf("web-%d", i), object{"offeringRef": object{"namespace": "default", "name": "web"}})
	}
	return err
}
