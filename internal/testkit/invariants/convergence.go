package invariants

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

const defaultTimeout = 3 * time.Minute

const pollInterval = 20 * time.Millisecond

// eventually polls until check finds no violation or the timeout expires, and
// returns the last result.
func (cfg Config) eventually(ctx context.Context, check func(context.Context) ([]string, error)) ([]string, error) {
	var found []string
	var failed error
	err := wait.PollUntilContextTimeout(ctx, pollInterval, cmp.Or(cfg.Timeout, defaultTimeout), true, func(context.Context) (bool, error) { // Use the outer context so that the last check completes.
		found, failed = check(ctx)
		return len(found) == 0 && failed == nil, nil
	})
	if wait.Interrupted(err) {
		err = nil // The violations are more useful than the timeout.
	}
	return found, errors.Join(failed, err)
}

// converged waits until no FinOps object changes for QuietPolls polls. The timeout limits
// the last change, not the polls after it, whose duration depends on the machine.
func (cfg Config) converged(ctx context.Context) ([]string, error) {
	var last map[string]string
	quiet := 0
	changes := 0
	check := func(ctx context.Context) ([]string, error) {
		now, err := cfg.versions(ctx)
		if err != nil {
			return nil, err
		}
		quiet++
		if !maps.Equal(last, now) {
			last = now
			quiet = 0
			changes++
		}
		if quiet < cfg.QuietPolls {
			return []string{fmt.Sprintf("Convergence: objects were unchanged for only %d of %d polls", quiet, cfg.QuietPolls)}, nil
		}
		return nil, nil
	}
	found, err := cfg.eventually(ctx, check)
	for settled := changes; len(found) > 0 && err == nil && ctx.Err() == nil; {
		late := found
		found, err = cfg.eventually(ctx, check)
		if changes != settled {
			return late, err
		}
	}
	return found, err
}

// versions returns the resourceVersions of all FinOps objects by UID.
func (cfg Config) versions(ctx context.Context) (map[string]string, error) {
	versions := map[string]string{}
	for _, kind := range []string{"FinOpsProvider", "PriceBook", "CostJob", "CustomMeter", "Offering", "Subscription"} {
		l := &metav1.PartialObjectMetadataList{}
		l.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind + "List"))
		if err := cfg.API.List(ctx, l); err != nil {
			return nil, err
		}
		for i := range l.Items {
			versions[string(l.Items[i].UID)] = l.Items[i].ResourceVersion
		}
	}
	return versions, nil
}

// sessions waits until the provider has no open transaction, excess session or
// leaked lock.
func (cfg Config) sessions(ctx context.Context) ([]string, error) {
	return cfg.eventually(ctx, func(ctx context.Context) ([]string, error) {
		return cfg.queryStrings(ctx, `
WITH others AS (
    SELECT * FROM pg_stat_activity
     WHERE datname = current_database() AND backend_type = 'client backend' AND application_name <> 'pgtest'
)
SELECT concat_ws(' ', 'NoLeakedSessions:', application_name, 'is in a transaction since', xact_start, 'and is', state, 'after', query)
  FROM others WHERE xact_start IS NOT NULL
 UNION ALL
SELECT concat_ws(' ', 'NoLeakedSessions: there are', count(*), 'sessions, want at most', $1::int)
  FROM others HAVING count(*) > $1
 UNION ALL
SELECT concat_ws(' ', 'NoLeakedSessions:', application_name, 'holds the lock', classid, objid)
  FROM pg_locks JOIN others USING (pid) WHERE locktype = 'advisory' AND $1::int = 0
 ORDER BY 1`, cfg.Sessions)
	})
}

// records checks the execution history of every CostJob.
func (cfg Config) records(ctx context.Context) ([]string, error) {
	var l v1alpha1.CostJobList
	if err := cfg.API.List(ctx, &l); err != nil {
		return nil, err
	}
	var found []string
	missing := maps.Clone(cfg.Records)
	for i := range l.Items {
		j := &l.Items[i]
		key := client.ObjectKeyFromObject(j)
		history := j.Status.ExecutionHistory
		delete(missing, key)
		if want, known := cfg.Records[key]; known && len(history) != min(want, v1alpha1.MaxExecutionHistory) {
			found = append(found, fmt.Sprintf("ExecutionHistory: %s has %d records after %d runs", key, len(history), want))
		}
		if len(history) > v1alpha1.MaxExecutionHistory {
			found = append(found, fmt.Sprintf("ExecutionHistory: %s keeps %d records", key, len(history)))
		}
		for n := 1; n < len(history); n++ {
			if history[n-1].ExecutionTime.Before(&history[n].ExecutionTime) {
				found = append(found, fmt.Sprintf("ExecutionHistory: %s lists the run at %s before the newer run at %s", key, history[n-1].ExecutionTime, history[n].ExecutionTime))
			}
		}
		if len(history) > 0 && (j.Status.LastExecutionTime == nil || !j.Status.LastExecutionTime.Equal(&history[0].ExecutionTime) || j.Status.LastExecutionStatus != history[0].Status) {
			found = append(found, fmt.Sprintf("ExecutionHistory: %s last ran at %v with status %s, but its newest record is %s with status %s",
				key, j.Status.LastExecutionTime, j.Status.LastExecutionStatus, history[0].ExecutionTime, history[0].Status))
		}
	}
	for key, runs := range missing {
		found = append(found, fmt.Sprintf("ExecutionHistory: %s does not exist, want records of %d runs", key, runs))
	}
	return found, nil
}
