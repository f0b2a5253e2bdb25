// Package execution reports on a collector run: it writes the execution record
// of the CostJob, and events.
package execution

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/kube"
)

// Limits on the error text of a record, in bytes of JSON. Earlier errors only need to
// be recognizable. The limits keep a status with ten failures below 4 KiB; the full
// text is in the run's log.
const (
	maxNewestError  = 900
	maxEarlierError = 150
)

// shutdownGracePeriod is how long a canceled run may take to write its record. The
// process is killed a few seconds later.
const shutdownGracePeriod = 3 * time.Second

// A Record describes one collector run.
type Record struct {
	Start    time.Time
	Duration time.Duration
	Err      error // Nil if the run succeeded.
}

// WrapInterrupted marks a non-nil err as an interruption if ctx is done, so that users
// do not mistake a shutdown for another fault.
func WrapInterrupted(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("the run was interrupted: %w", err)
	}
	return err
}

// Write prepends the record to the CostJob's execution history, which keeps ten
// entries. Only a success updates lastSuccessfulExecutionTime.
//
// Write continues for a few seconds after ctx is canceled, so that interrupted runs
// are recorded too. It never takes longer than timeout.
func Write(ctx context.Context, c client.Client, job types.NamespacedName, r Record, timeout time.Duration) error {
	ctx, cancel := withGracePeriod(ctx, timeout)
	defer cancel()
	err := kube.RetryOnConflict(func() error {
		var costJob v1alpha1.CostJob
		if err := c.Get(ctx, job, &costJob); err != nil {
			return err
		}
		before := costJob.DeepCopy()
		r.addTo(&costJob.Status)
		return c.Status().Patch(ctx, &costJob, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	})
	if err != nil {
		return fmt.Errorf("cannot record the run on CostJob %q: %w", job, err)
	}
	return nil
}

// withGracePeriod returns a context that is canceled after timeout, or
// shutdownGracePeriod after ctx, whichever comes first.
func withGracePeriod(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	detached, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	stop := context.AfterFunc(ctx, func() {
		select {
		case <-time.After(shutdownGracePeriod):
			cancel()
		case <-detached.Done():
		}
	})
	return detached, func() { stop(); cancel() }
}

func (r Record) addTo(status *v1alpha1.CostJobStatus) {
	start := metav1.NewTime(r.Start.UTC().Truncate(time.Second))
	entry := v1alpha1.ExecutionRecord{
		ExecutionTime: start,
		Status:        v1alpha1.ExecutionStatusSuccess,
		Duration:      r.Duration.Round(time.Millisecond).String(),
	}
	if r.Err == nil {
		status.LastSuccessfulExecutionTime = &start
	} else {
		entry.Status = v1alpha1.ExecutionStatusFailed
		entry.Error = r.Err.Error()
	}
	status.LastExecutionTime = &start
	status.LastExecutionStatus = entry.Status

	history := append([]v1alpha1.ExecutionRecord{entry}, status.ExecutionHistory...)
	history = history[:min(len(history), v1alpha1.MaxExecutionHistory)]
	for i := range history {
		limit := maxEarlierError
		if i == 0 {
			limit = maxNewestError
		}
		history[i].Error = truncate(history[i].Error, limit)
	}
	status.ExecutionHistory = history
}

// truncate cuts text at a rune boundary so that it takes at most limit bytes in JSON.
func truncate(text string, limit int) string {
	const ellipsis = "…"
	if jsonLen(text) <= limit {
		return text
	}
	text = strings.TrimSuffix(text, ellipsis)
	used := len(ellipsis)
	for at, c := range text {
		used += jsonLen(string(c))
		if used > limit {
			return text[:at] + ellipsis
		}
	}
	return text + ellipsis
}

// jsonLen returns the length of text as a JSON string, excluding the quotes.
func jsonLen(text string) int {
	out, err := json.Marshal(text)
	if err != nil {
		return len(text)
	}
	return len(out) - len(`""`)
}
