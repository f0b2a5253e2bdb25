package month

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// Accounts returns the newest version of each BillingAccount, including deleted ones.
func (l *Loader) Accounts() []contract.Account {
	accounts := make([]contract.Account, len(l.histories))
	for i, h := range l.histories {
		accounts[i] = *h.Newest()
	}
	return accounts
}

// HasAccounts reports whether [Loader.Accounts] has any.
func (l *Loader) HasAccounts() bool { return len(l.histories) > 0 }

// Account returns the newest version of the account with a uid, or nil. The caller must not
// change it.
func (l *Loader) Account(uid string) *contract.Account {
	if h := l.byUID[uid]; h != nil {
		return h.Newest()
	}
	return nil
}

// History returns the versions of the account with a uid, or nil.
func (l *Loader) History(uid string) contract.History { return l.byUID[uid] }

// AccountIn returns the account with a uid as an open month has it, or nil.
func (l *Loader) AccountIn(uid string, month bill.Month) *contract.Account {
	if h := l.byUID[uid]; h != nil {
		return new(h.In(month))
	}
	return nil
}

// Membership returns the recorded accounts of a closed month, or those that an open one has. It
// can run queries, but the result runs none.
func (l *Loader) Membership(ctx context.Context, month bill.Month) (*contract.Membership, error) {
	if m := l.memberships[month]; m != nil {
		return m, nil
	}
	parties, err := l.readParties(ctx)
	if err != nil {
		return nil, err
	}
	record, recorded, err := l.readRecord(ctx, month)
	if err != nil {
		return nil, err
	}
	var m *contract.Membership
	switch {
	case !l.closes.Closed(month):
		m = contract.OpenMembership(month, l.histories, parties)
	case recorded || l.closes.Covering(month).Period == month: // A close without contracts stores no record.
		m = contract.RecordedMembership(month, record, parties)
	default:
		m = contract.SkippedMembership(month, l.histories, parties)
	}
	l.memberships[month] = m
	return m, nil
}

// Addressee returns the account whose statement for the month billed carries a Subscription's
// amounts of the month concerned, or nil.
func (l *Loader) Addressee(ctx context.Context, uid string, concerned, billed bill.Month) (*contract.Account, error) {
	if len(l.histories) == 0 {
		return nil, nil //nolint:nilnil // Having no account is not an error.
	}
	ofConcerned, err := l.Membership(ctx, concerned)
	if err != nil {
		return nil, err
	}
	ofBilled, err := l.Membership(ctx, billed)
	if err != nil {
		return nil, err
	}
	return l.Account(ofBilled.Addressee(uid, ofConcerned)), nil
}

// Record returns the accounts and members that a month was closed with. It is empty for an open
// month. The caller must not change it.
func (l *Loader) Record(ctx context.Context, month bill.Month) (contract.Record, error) {
	if !l.closes.Closed(month) {
		return contract.Record{}, nil
	}
	m, err := l.Membership(ctx, month)
	if err != nil {
		return contract.Record{}, err
	}
	return m.Record(), nil
}

// Members returns the uids of the Subscriptions that belong to an account in any of the months.
// The result is not nil, which would select all Subscriptions.
func (l *Loader) Members(ctx context.Context, accountUID string, months ...bill.Month) ([]string, error) {
	uids := []string{}
	for _, month := range slices.Compact(slices.Sorted(slices.Values(months))) {
		m, err := l.Membership(ctx, month)
		if err != nil {
			return nil, err
		}
		uids = append(uids, m.Members(accountUID)...)
	}
	slices.Sort(uids)
	return slices.Compact(uids), nil
}

// Conflicts returns, by namespace, the names of the accounts that compete for a Subscription
// that was loaded or addressed so far.
func (l *Loader) Conflicts() map[string][]string {
	return contract.Conflicts(slices.Collect(maps.Values(l.memberships))...)
}

// readParties returns the Subscriptions in scope.
func (l *Loader) readParties(ctx context.Context) (_ *contract.Parties, err error) {
	if l.parties == nil {
		l.parties, err = l.queryParties(ctx, l.snapshot)
	}
	return l.parties, err
}

func (l *Loader) queryParties(ctx context.Context, s *store.Snapshot) (*contract.Parties, error) {
	type row struct {
		contract.PartyVersion

		LabelsJSON string
	}
	parties := &contract.Parties{}
	parsed := map[string]map[string]string{} // Most versions repeat the labels of another.
	q := s.Query("the Subscriptions", sqlFile("contract_subscriptions"), pgx.NamedArgs{"with_labels": len(l.histories)+len(l.sharedCosts) > 0})
	err := postgres.Each(ctx, s.Tx, q, func(r *row) error {
		labels, known := parsed[r.LabelsJSON]
		if !known {
			if err := json.Unmarshal([]byte(r.LabelsJSON), &labels); err != nil {
				return fmt.Errorf("cannot read the labels of namespace %s: %w", r.Namespace, err)
			}
			parsed[r.LabelsJSON] = labels
		}
		r.Labels = labels
		parties.Add(r.PartyVersion)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return parties, nil
}

// A recordIndex locates the contract records of the months from one on. A record has every
// Subscription, so searching the closes again for each month of a trend would be slow.
type recordIndex struct {
	from    bill.Month
	byMonth map[bill.Month]recordLocation
}

// A recordLocation is a row of contract_records.sql.
type recordLocation struct {
	Month, Period bill.Month
	Index         int
}

// readRecord returns how the newest close that settled a month applied its contracts, and
// whether any did.
func (l *Loader) readRecord(ctx context.Context, month bill.Month) (contract.Record, bool, error) {
	if !l.closes.Closed(month) {
		return contract.Record{}, false, nil
	}
	s := l.snapshot
	what := "the contracts of " + month.String()
	if l.records.byMonth == nil || month < l.records.from {
		q := s.Query(what, sqlFile("contract_records"), pgx.NamedArgs{"from": month.Start(), "through": l.closes.Last().Start()})
		locations, err := postgres.All[recordLocation](ctx, s.Tx, q)
		if err != nil {
			return contract.Record{}, false, err
		}
		l.records = recordIndex{from: month, byMonth: map[bill.Month]recordLocation{}}
		for _, at := range locations {
			l.records.byMonth[at.Month] = at
		}
	}
	at, recorded := l.records.byMonth[month]
	if !recorded {
		return contract.Record{}, false, nil
	}
	const sql = "SELECT contracts -> @index::int FROM billing_periods WHERE cluster_id = @cluster_id AND period = @period"
	record, err := postgres.One[*contract.Record](ctx, s.Tx, s.Query(what, sql, pgx.NamedArgs{"period": at.Period.Start(), "index": at.Index}))
	if err != nil {
		return contract.Record{}, false, err
	}
	return *record, true, nil
}
