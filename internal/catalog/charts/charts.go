// Package charts inspects untrusted Helm charts in a child process, which can be stopped
// at its limits. The child is solarctl, which links Helm's library.
package charts

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/utils/lru"

	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
)

// Command is the only argument of the child. Its number changes with the protocol.
const Command = "__inspect-chart-2"

const (
	timeLimit = 30 * time.Second
	// cachedReports is enough for the charts of one rollout, which all Targets share.
	cachedReports = 256
	// timeoutTTL keeps an endless chart from occupying the only child once for each Target.
	timeoutTTL = 5 * time.Minute
)

// An Inspector is an images.Inspector that can be canceled.
type Inspector func(context.Context, images.Chart) (images.Report, error)

// ErrTimeout is no verdict on the chart, because a busy machine can cause it too.
var ErrTimeout = errors.New("the chart's templates exceed the time limit")

// A Runner runs one child at a time and caches the reports. It is safe for concurrent use.
type Runner struct {
	program  func() (string, error)
	timeout  time.Duration
	slot     chan struct{}
	reports  *lru.Cache
	timeouts *cache.Expiring
}

// NewRunner returns a Runner for the program at the path that a function returns.
func NewRunner(program func() (string, error)) *Runner {
	return &Runner{program: program, timeout: timeLimit, slot: make(chan struct{}, 1), reports: lru.New(cachedReports), timeouts: cache.NewExpiring()}
}

// Solarctl returns the path of solarctl: beside the running program, or else on PATH.
func Solarctl() (string, error) {
	if self, err := os.Executable(); err == nil {
		if path, err := exec.LookPath(filepath.Join(filepath.Dir(self), "solarctl")); err == nil {
			return path, nil
		}
	}
	path, err := exec.LookPath("solarctl")
	if err != nil {
		return "", errors.New("checking a chart needs solarctl; put the one of this release beside provider-finops or on PATH")
	}
	return path, nil
}

// Inspect implements Inspector.
func (r *Runner) Inspect(ctx context.Context, chart images.Chart) (report images.Report, err error) {
	// The declared images can differ between Targets, but the templates do not see them.
	input := sha256.Sum256(fmt.Appendf(nil, "%x %q %q %q", sha256.Sum256(chart.Archive), chart.Digest, chart.ReleaseName, chart.Values))
	key := sha256.Sum256(fmt.Appendf(nil, "%x %#v", input, chart.Declared))
	if _, ok := r.reports.Get(key); !ok {
		if err := r.timedOut(input); err != nil {
			return report, err
		}
		select {
		case r.slot <- struct{}{}:
			defer func() { <-r.slot }()
		case <-ctx.Done():
			return report, ctx.Err()
		}
	}
	cached, _ := r.reports.Get(key) // It may have arrived during the wait.
	response, ok := cached.([]byte)
	if !ok {
		if err := r.timedOut(input); err != nil {
			return report, err
		}
		if response, err = r.run(ctx, chart); errors.Is(err, ErrTimeout) {
			r.timeouts.Set(input, err, timeoutTTL)
		}
		if err != nil {
			return report, err
		}
	}
	if err := json.Unmarshal(response, &report); err != nil {
		return report, fmt.Errorf("invalid response of solarctl: %w", err)
	}
	r.reports.Add(key, response)
	return report, nil
}

// timedOut returns the error of a recent timeout, or nil.
func (r *Runner) timedOut(input [sha256.Size]byte) error {
	cached, _ := r.timeouts.Get(input)
	err, _ := cached.(error)
	return err
}

func (r *Runner) run(ctx context.Context, chart images.Chart) ([]byte, error) {
	request, err := json.Marshal(chart)
	if err != nil {
		return nil, err
	}
	program, err := r.program()
	if err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	cmd := exec.CommandContext(limited, program, Command) //nolint:gosec // The path is not from a user.
	// The child inherits no variable. Its second thread watches the memory.
	cmd.Env = []string{"GOMAXPROCS=2"}
	cmd.Stdin = bytes.NewReader(request)
	response, err := cmd.Output()
	exit, _ := errors.AsType[*exec.ExitError](err)
	switch {
	case err == nil:
		return response, nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case limited.Err() != nil:
		return nil, fmt.Errorf("%w of %s", ErrTimeout, r.timeout)
	case exit == nil:
		return nil, fmt.Errorf("cannot start %s: %w", program, err)
	case exit.ExitCode() == exitMemory || outOfMemoryPattern.Match(exit.Stderr):
		return json.Marshal(images.Report{Error: fmt.Sprintf("the chart exceeds the limit of %d MiB of memory", memoryLimit>>20)})
	}
	return nil, fmt.Errorf("%s failed (%w); it must be of the same release as the provider", program, err)
}
