package billing

import (
	"context"
	"errors"
	"time"

	"github.com/provider-finops/provider-finops/internal/finops/bill"
)

// A Summary holds the totals of a bill.
type Summary struct {
	Cluster     string    `json:"cluster"`
	From        time.Time `json:"from"`
	To          time.Time `json:"to"`
	Total       bill.Sums `json:"total"`
	Provisional bill.Sums `json:"provisional"` // The part of Total that may change.
}

// A Bill lists the Subscriptions that have entries (charges or adjustments), with their
// ancestors in the selected namespaces, depth first.
type Bill struct {
	Summary

	Items []bill.Item `json:"items"`
}

// A GroupedBill lists sums by keys.
type GroupedBill struct {
	Summary

	Items *bill.Grouping `json:"items"`
}

// Bill returns the selected entries as a tree. Its errors are those of Entries.
func (s *Snapshot) Bill(ctx context.Context, q Query) (Bill, error) {
	own := map[string]bill.Sums{}
	summary, err := s.summarize(ctx, q, func(e bill.Entry) error {
		sums := own[e.Version.UID]
		err := sums.Add(e.Currency, e.Amount)
		own[e.Version.UID] = sums
		return err
	})
	if err != nil {
		return Bill{}, err
	}
	tree, err := s.Subtree(ctx, q.Subscription)
	if err != nil {
		return Bill{}, err
	}
	items, err := bill.Items(tree, own)
	return Bill{Summary: summary, Items: items}, err
}

// GroupedBill returns the selected entries grouped by q.By.
func (s *Snapshot) GroupedBill(ctx context.Context, q Query) (GroupedBill, error) {
	groups := bill.NewGrouping(q.By)
	summary, err := s.summarize(ctx, q, groups.Add)
	return GroupedBill{Summary: summary, Items: groups}, err
}

// Diff compares two periods by keys.
func (s *Snapshot) Diff(ctx context.Context, before, after bill.Period, by []bill.Key) (bill.Diff, error) {
	var (
		sides    []*bill.Grouping
		blockers []bill.Blocker
	)
	for _, p := range []bill.Period{before, after} {
		side, err := s.GroupedBill(ctx, Query{Period: p, By: by})
		if refusal, ok := errors.AsType[*bill.RefusalError](err); ok {
			blockers = append(blockers, refusal.Blockers...)
		} else if err != nil {
			return bill.Diff{}, err
		}
		sides = append(sides, side.Items)
	}
	if err := bill.Refuse(blockers...); err != nil {
		return bill.Diff{}, err
	}
	return bill.NewDiff(sides[0], sides[1])
}

func (s *Snapshot) summarize(ctx context.Context, q Query, add func(bill.Entry) error) (Summary, error) {
	summary := Summary{Cluster: s.ClusterID, From: q.Period.From, To: q.Period.To}
	err := s.Entries(ctx, q, func(e bill.Entry, provisional bill.Micros) error {
		return errors.Join(summary.Total.Add(e.Currency, e.Amount), summary.Provisional.Add(e.Currency, provisional), add(e))
	})
	return summary, err
}
