package growth

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/memapi"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

const (
	waitTimeout = 3 * time.Minute

	pollInterval = 20 * time.Millisecond
)

// fixture is a controller with an in-memory API server and a real database.
type fixture struct {
	client.Client

	env        *bench.Env
	api        *memapi.Server
	db         runner.DB
	controller *runner.Controller
}

func newFixture(ctx context.Context, provider *runner.Runner) (_ *fixture, err error) {
	db, err := runner.EmptyDatabase(ctx, provider.Env, "growth")
	if err != nil {
		return nil, err
	}
	f := &fixture{env: provider.Env, api: memapi.Start(memapi.ProviderResources...), db: db}
	defer func() {
		if err != nil {
			err = errors.Join(err, f.stop())
		}
	}()
	if f.Client, err = client.New(&rest.Config{Host: f.api.URL(), QPS: -1}, client.Options{Scheme: apitest.Scheme()}); err != nil {
		return nil, fmt.Errorf("cannot create a client: %w", err)
	}
	kubeconfig, err := provider.Kubeconfig(f.api.URL())
	if err != nil {
		return nil, err
	}
	f.controller, err = provider.StartController(ctx, kubeconfig, db.DSN)
	return f, err
}

func (f *fixture) stop() (err error) {
	if f.controller != nil {
		err = f.controller.Stop()
	}
	f.api.Close()
	f.db.Drop()
	return err
}

// wait polls until done returns true. It fails early if the controller exits.
func (f *fixture) wait(ctx context.Context, what string, done func(context.Context) bool) error {
	err := wait.PollUntilContextTimeout(ctx, pollInterval, waitTimeout, true, func(ctx context.Context) (bool, error) {
		return done(ctx), f.controller.Err()
	})
	if err != nil {
		return fmt.Errorf("cannot wait for %s: %w", what, err)
	}
	return nil
}

// waitForIdle waits until no reconcile has run for half a second.
func (f *fixture) waitForIdle(ctx context.Context) error {
	var last histogram
	since := time.Now()
	return f.wait(ctx, "the controller to become idle", func(ctx context.Context) bool {
		now, err := f.reconciles(ctx)
		if err != nil || now.count != last.count {
			last, since = now, time.Now()
			return false
		}
		return time.Since(since) >= 500*time.Millisecond
	})
}

// histogram holds the durations of Subscription reconciles.
type histogram struct {
	count, seconds float64
	buckets        map[float64]float64 // Cumulative counts by upper bound in seconds.
}

func (r histogram) since(before histogram) histogram {
	d := histogram{count: r.count - before.count, seconds: r.seconds - before.seconds, buckets: map[float64]float64{}}
	for bound, n := range r.buckets {
		d.buckets[bound] = n - before.buckets[bound]
	}
	return d
}

func (f *fixture) reconciles(ctx context.Context) (histogram, error) {
	text, err := f.controller.Metrics(ctx)
	r := histogram{buckets: map[float64]float64{}}
	lines := bufio.NewScanner(bytes.NewReader(text))
	for lines.Scan() {
		name, rest, _ := strings.Cut(lines.Text(), "{")
		if !strings.HasPrefix(name, "controller_runtime_reconcile_time_seconds") || !strings.Contains(rest, `controller="subscription"`) {
			continue
		}
		value, err := strconv.ParseFloat(rest[strings.LastIndexByte(rest, ' ')+1:], 64)
		if err != nil {
			continue
		}
		switch strings.TrimPrefix(name, "controller_runtime_reconcile_time_seconds") {
		case "_count":
			r.count += value
		case "_sum":
			r.seconds += value
		case "_bucket":
			_, after, _ := strings.Cut(rest, `le="`)
			if bound, err := strconv.ParseFloat(after[:strings.IndexByte(after, '"')], 64); err == nil {
				r.buckets[bound] += value
			}
		}
	}
	return r, err
}
