package fleet

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A Selection is some of a hub's clusters. Its reports return the errors of the
// single-cluster reports, store.ErrNotFound for an unknown name, and a
// *bill.RefusalError if a charge might be counted twice.
type Selection struct {
	Hub   Hub
	Names []string             // IDs or ID@SERVER names. Empty selects all clusters.
	Scope store.Scope          // Applies to each cluster.
	Warn  func(warning string) // May be nil.

	// Account, if set, selects the BillingAccounts of this name. Clusters without one are skipped.
	Account string
}

// A session reads the selected clusters in one transaction.
type session struct {
	tx       pgx.Tx
	scope    store.Scope
	account  string
	clusters []Cluster
}

// read calls read for a report on a range of months.
func (s Selection) read(ctx context.Context, months contract.Months, read func(session) error) error {
	return s.Hub.read(ctx, func(tx pgx.Tx) error {
		all, err := readClusters(ctx, tx)
		if err != nil {
			return err
		}
		chosen, err := choose(ctx, tx, all, s.Names)
		if err != nil {
			return err
		}
		selected := session{tx: tx, scope: s.Scope, account: s.Account, clusters: chosen}
		if err := selected.checkNamespaces(ctx, s.Warn); err != nil {
			return err
		}
		if selected.clusters, err = selected.withAccount(ctx); err != nil {
			return err
		}
		if err := selected.warnOfRepetitions(ctx, months, s.Warn); err != nil {
			return err
		}
		return read(selected)
	})
}

// withAccount returns the clusters that have the selected account, or all if there is none.
func (s session) withAccount(ctx context.Context) (clusters []Cluster, err error) {
	if s.account == "" {
		return s.clusters, nil
	}
	err = s.each(ctx, func(c Cluster, snapshot *store.Snapshot) error {
		_, err := snapshot.Account(ctx, s.account)
		if errors.Is(err, store.ErrNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		clusters = append(clusters, c)
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(clusters) == 0 {
		return nil, store.AccountNotFound(s.account)
	}
	return clusters, nil
}

// checkNamespaces accepts a namespace that any of the clusters has.
func (s session) checkNamespaces(ctx context.Context, warn func(string)) error {
	if s.scope.All() {
		return nil
	}
	var recorded []string
	err := s.each(ctx, func(_ Cluster, snapshot *store.Snapshot) error {
		names, err := snapshot.RecordedNamespaces(ctx)
		if err != nil {
			return err
		}
		recorded = append(recorded, names...)
		return nil
	})
	if err != nil {
		return err
	}
	return s.scope.Check(recorded, warn)
}

// each calls read with a snapshot of one cluster after the other. It continues after a
// refusal, and returns the blockers of all clusters.
func (s session) each(ctx context.Context, read func(Cluster, *store.Snapshot) error) error {
	readCluster := func(c Cluster) error {
		snapshot, err := s.snapshot(ctx, c)
		if err != nil {
			return err
		}
		return read(c, snapshot)
	}
	var blockers []bill.Blocker
	for _, c := range s.clusters {
		err := readCluster(c)
		if refusal, ok := errors.AsType[*bill.RefusalError](err); ok {
			for _, b := range refusal.Blockers {
				b.Subject = c.Name + ": " + b.Subject
				blockers = append(blockers, b)
			}
		} else if err != nil {
			return fmt.Errorf("cannot read cluster %q on server %q: %w", c.ID, c.Server, withDetail(err))
		}
	}
	return bill.Refuse(blockers...)
}

func (s session) snapshot(ctx context.Context, c Cluster) (*store.Snapshot, error) {
	if err := (server{Name: c.Server}).use(ctx, s.tx); err != nil {
		return nil, err
	}
	db := store.Store{ClusterID: c.ID, Foreign: true}
	return db.Within(ctx, s.tx, s.scope)
}

// GroupedBill returns the entries of all selected clusters grouped by q.By. The summary's
// cluster is the comma-separated list of their names.
func (s Selection) GroupedBill(ctx context.Context, q report.Query) (b report.GroupedBill, err error) {
	err = s.read(ctx, monthsOf(q.Period), func(session session) (err error) {
		b, err = session.groupedBill(ctx, q)
		return err
	})
	return b, err
}

func (s session) groupedBill(ctx context.Context, q report.Query) (report.GroupedBill, error) {
	q.Account = s.account
	b := report.GroupedBill{Summary: report.Summary{Account: q.Account, From: q.Period.From, To: q.Period.To, Accrued: q.Accrued}, Items: bill.NewGrouping(q.By)}
	if slices.Contains(q.By, bill.ByMonth) { // A month that one cluster has dropped is left out for all.
		err := s.each(ctx, func(_ Cluster, snapshot *store.Snapshot) error {
			months, err := report.ReadMonths(ctx, snapshot, q)
			if err != nil {
				return err
			}
			b.Months = b.Months.Merge(months)
			return nil
		})
		if err != nil {
			return b, err
		}
	}
	var names []string
	err := s.each(ctx, func(c Cluster, snapshot *store.Snapshot) error {
		closed, err := snapshot.Closed(ctx, q.Period)
		if err != nil {
			return err
		}
		b.Closed = closed && (b.Closed || names == nil)
		names = append(names, c.Name)
		return report.Entries(ctx, snapshot, q, b.Months.SkipDropped(func(e bill.Entry, provisional bill.Micros) error {
			e.Version.Cluster = c.Name
			if err := b.Add(e, provisional); err != nil {
				return err
			}
			return b.Items.Add(e)
		}))
	})
	b.Cluster = strings.Join(names, ",")
	return b, err
}

// Diff compares two periods by keys.
func (s Selection) Diff(ctx context.Context, c report.Comparison) (diff bill.Diff, err error) {
	err = s.read(ctx, monthsOf(c.Before, c.After), func(session session) (err error) {
		diff, err = c.Diff(func(q report.Query) (report.GroupedBill, error) { return session.groupedBill(ctx, q) })
		return err
	})
	return diff, err
}

// Statements returns the statements of each cluster in turn, and the last month that all of
// them have closed, which is zero if one has closed none.
func (s Selection) Statements(ctx context.Context, f statements.Filter) (all []statement.Statement, lastClosed bill.Month, err error) {
	f.Account = s.Account
	all = []statement.Statement{}
	err = s.read(ctx, contract.Months{From: f.Month, Until: f.Month}, func(session session) error {
		if err := session.refuseSharedIDs(); err != nil {
			return err
		}
		first := true
		return session.each(ctx, func(_ Cluster, snapshot *store.Snapshot) error {
			last, err := snapshot.LastClosed(ctx)
			if err != nil {
				return err
			}
			if first || last < lastClosed {
				first = false
				lastClosed = last
			}
			own, err := statements.List(ctx, snapshot, f)
			if errors.Is(err, store.ErrNotFound) { // Another cluster may have the number.
				return nil
			}
			if err != nil {
				return err
			}
			all = append(all, own...)
			return nil
		})
	})
	if err != nil {
		return nil, 0, err
	}
	if f.Number != "" && len(all) == 0 {
		return nil, 0, fmt.Errorf("statement %q %w", f.Number, store.ErrNotFound)
	}
	if err := refuseSharedNumbers(all); err != nil {
		return nil, 0, err
	}
	return all, lastClosed, nil
}

// refuseSharedNumbers finds a number prefix that spells out the id of another cluster.
func refuseSharedNumbers(all []statement.Statement) error {
	seen := make(map[statement.Optional]bool, len(all))
	for i := range all {
		number := all[i].Number
		if seen[number] {
			return bill.Refuse(bill.Blocker{
				Reason: ReasonAmbiguousCluster, Subject: string(number),
				Message: "Two clusters have issued this number, because the --number-prefix of one contains the id of the other. " +
					"Read them separately with --fleet=ID, and choose another prefix at the next close.",
			})
		}
		seen[number] = true
	}
	return nil
}

func (s session) refuseSharedIDs() error {
	return refusePairs(s.clusters, ReasonAmbiguousCluster,
		"its account IDs and statement numbers would collide with those of %s; read them separately with --fleet=ID@SERVER",
		func(a, b Cluster) bool { return a.ID == b.ID })
}

// Export writes one FOCUS file with the rows of each cluster in turn, and returns their
// number. After an error, the output is incomplete.
func (s Selection) Export(ctx context.Context, q export.Request, w io.Writer) (rows int, err error) {
	q.Account = s.Account
	file, err := export.NewFile(q, w)
	if err != nil {
		return 0, err
	}
	err = s.read(ctx, contract.Months{From: q.Month, Until: q.Month}, func(session session) error {
		if err := session.refuseSharedIDs(); err != nil {
			return err
		}
		return session.each(ctx, func(_ Cluster, snapshot *store.Snapshot) error { return file.Append(ctx, snapshot) })
	})
	if err != nil {
		return 0, err
	}
	return file.Finish()
}
