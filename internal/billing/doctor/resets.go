package doctor

import (
	"context"
	"embed"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

//go:embed sql
var sqlFiles embed.FS

var sqlFile = postgres.LoadSQL(sqlFiles)

// resetSearchRows bounds the rows of custom_usage that falseResets reads.
const resetSearchRows = 500_000

type counterHour struct {
	Meter    string
	Hour     time.Time
	RowCount int64
}

type falseReset struct {
	Meter, Namespace, Pod string
	Hour                  time.Time
	Quantity, Unit        string
}

// falseResets finds minutes of this month and the previous one in which a counter's whole
// value may have been billed, because a low sample was taken for a reset.
func (c *checker) falseResets(ctx context.Context) Check {
	return c.searchResets(ctx, resetSearchRows)
}

func (c *checker) searchResets(ctx context.Context, budget int64) Check {
	var (
		all, chosen []counterHour
		found       []falseReset
	)
	first := c.previousMonth().Start()
	err := c.Store.Read(ctx, store.Scope{}, func(s *store.Snapshot) (err error) {
		all, err = postgres.All[counterHour](ctx, s.Tx, postgres.NewQuery("list the hours of counters", sqlFile("counter_hours"),
			pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "first_hour": first}))
		if err != nil || len(all) == 0 {
			return err
		}
		if chosen, err = chooseHours(ctx, s, all, first, budget); err != nil {
			return err
		}
		meters, hours := columns(chosen)
		found, err = postgres.All[falseReset](ctx, s.Tx, postgres.NewQuery("search for false resets", sqlFile("false_resets"),
			pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "meters": meters, "hours": hours}))
		return err
	})
	if err != nil {
		return unreadable(err)
	}

	scope := fmt.Sprintf("since the start of %s", c.previousMonth())
	if len(chosen) < len(all) {
		scope += fmt.Sprintf(", in the %d of %d meter hours that have the highest charges or are the newest", len(chosen), len(all))
	}
	if len(found) == 0 {
		return newCheck(OK, "", "no minute of a Counter looks like a false reset %s", scope)
	}
	return newCheck(Warn, "Compare the raw series in Prometheus. If it did not rise by that much, find the charge with kubectl finops explain, and credit it with "+
		"kubectl finops adjust --database --id ID --reason TEXT --subscription SUB --period MONTH --kind correction --amount=-AMOUNT.",
		"single minutes look like a false reset %s: %s", scope, describeResets(found))
}

// chooseHours returns all hours if their rows fit the budget. Otherwise it prefers those with a
// peak in some Subscription's charges, which are far fewer than the rows of usage.
func chooseHours(ctx context.Context, s *store.Snapshot, all []counterHour, first time.Time, budget int64) ([]counterHour, error) {
	if len(within(all, budget)) == len(all) {
		return all, nil
	}
	meters, _ := columns(all)
	slices.Sort(meters)
	peaks, err := postgres.All[counterHour](ctx, s.Tx, postgres.NewQuery("find the peaks of charges", sqlFile("charge_peaks"),
		pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "first_hour": first, "meters": slices.Compact(meters)}))
	if err != nil {
		return nil, err
	}
	type key struct {
		meter string
		hour  int64
	}
	priority := map[key]int{}
	for i, peak := range peaks {
		priority[key{peak.Meter, peak.Hour.Unix()}] = len(peaks) - i
	}
	return within(slices.SortedStableFunc(slices.Values(all), func(a, b counterHour) int {
		return priority[key{b.Meter, b.Hour.Unix()}] - priority[key{a.Meter, a.Hour.Unix()}]
	}), budget), nil
}

// within returns the first hours, until their rows reach the budget.
func within(hours []counterHour, budget int64) []counterHour {
	for i, h := range hours {
		if budget <= 0 {
			return hours[:i]
		}
		budget -= h.RowCount
	}
	return hours
}

func columns(all []counterHour) (meters []string, hours []time.Time) {
	for _, h := range all {
		meters = append(meters, h.Meter)
		hours = append(hours, h.Hour)
	}
	return meters, hours
}

// describeResets lists more than abridge, because each needs its own credit.
func describeResets(found []falseReset) string {
	const shown = 20
	var parts []string
	for _, r := range found[:min(shown, len(found))] {
		parts = append(parts, fmt.Sprintf("%s %s of meter %s, namespace %q, pod %q, in hour %s",
			r.Quantity, r.Unit, r.Meter, r.Namespace, r.Pod, r.Hour.UTC().Format("2006-01-02T15")))
	}
	if len(found) > shown {
		parts = append(parts, fmt.Sprintf("and %d smaller ones", len(found)-shown))
	}
	return strings.Join(parts, "; ")
}
