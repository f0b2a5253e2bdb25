package product

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
)

// chargeType is the type of the CostJobs that charge the usage that the others collect.
const chargeType = "SubscriptionChargeCollection"

// runDelay is the time from the full hour to the start of its runs.
const runDelay = 5 * time.Second

// costJob is a partial CostJob.
type costJob struct {
	Metadata struct{ Namespace, Name string }
	Spec     struct{ Type string }
}

func (j costJob) String() string { return j.Metadata.Namespace + "/" + j.Metadata.Name }

// StartHour sets the simulated time to just after the full hour.
func (p *Product) StartHour(ctx context.Context, hour time.Time) error {
	return p.MoveTo(ctx, hour.Add(runDelay))
}

// NextHour advances to the next full hour and runs every CostJob, regardless of
// its interval. It returns the hour and the CostJobs that ran.
func (p *Product) NextHour(ctx context.Context) (time.Time, []string, error) {
	return NextHour(ctx, p, p.Kubectl)
}

// A Mover sets the simulated time and runs CostJobs.
type Mover interface {
	Now() time.Time
	MoveTo(ctx context.Context, at time.Time) error
	RunCostJob(ctx context.Context, namespace, name string, hour time.Time) (Usage, error)
}

// NextHour implements Product.NextHour for any Mover.
func NextHour(ctx context.Context, p Mover, kubectl Kubectl) (time.Time, []string, error) {
	hour := p.Now().Truncate(time.Hour).Add(time.Hour)
	if err := p.MoveTo(ctx, hour.Add(runDelay)); err != nil {
		return hour, nil, err
	}
	var list struct{ Items []costJob }
	if err := kubectl.Get(ctx, &list, "costjobs.finops.stakater.com", "--all-namespaces"); err != nil {
		return hour, nil, fmt.Errorf("cannot list the CostJobs: %w", err)
	}
	var ran []string
	for _, job := range inOrder(list.Items) {
		if _, err := p.RunCostJob(ctx, job.Metadata.Namespace, job.Metadata.Name, hour); err != nil {
			return hour, ran, err
		}
		ran = append(ran, job.String())
	}
	return hour, ran, nil
}

// inOrder sorts by name, but charge jobs follow the collectors and precede the close.
func inOrder(jobs []costJob) []costJob {
	rank := func(j costJob) int {
		return slices.Index([]string{chargeType, "MonthClose"}, j.Spec.Type)
	}
	return slices.SortedFunc(slices.Values(jobs), func(a, b costJob) int {
		if by := rank(a) - rank(b); by != 0 {
			return by
		}
		return strings.Compare(a.String(), b.String())
	})
}
