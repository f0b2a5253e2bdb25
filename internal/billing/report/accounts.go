package report

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
	"unique"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// A party is a Subscription as contracts see it.
type party struct {
	namespace             string // With its uid.
	offering, offeringUID string
	deactivatedAt         time.Time
	labels                []labelsFrom // Of its namespace, oldest first.
}

type labelsFrom struct {
	from   time.Time
	labels map[string]string
}

// readParties reads the Subscriptions in scope, and the latest labels of their namespaces.
func (c *Contracts) readParties(ctx context.Context) error {
	type row struct {
		UID, Namespace, NamespaceUID, Offering, OfferingUID, Labels string
		ValidFrom, DeactivatedAt                                    time.Time
	}
	parsed := map[string]map[string]string{}
	q := c.snapshot.Query("the Subscriptions", sqlFile("contract_subscriptions"), pgx.NamedArgs{"with_labels": len(c.accounts) > 0})
	return postgres.Each(ctx, c.snapshot.Tx, q, func(r *row) error {
		labels, known := parsed[r.Labels]
		if !known {
			if err := json.Unmarshal([]byte(r.Labels), &labels); err != nil {
				return fmt.Errorf("cannot read the labels of namespace %s: %w", r.Namespace, err)
			}
			parsed[r.Labels] = labels
		}
		p := c.parties[r.UID]
		if p == nil {
			p = &party{namespace: unique.Make(r.Namespace + "/" + r.NamespaceUID).Value()}
			c.parties[r.UID] = p
		}
		p.offering = unique.Make(r.Offering).Value()
		p.offeringUID = unique.Make(cmp.Or(r.OfferingUID, p.offeringUID)).Value()
		p.deactivatedAt = r.DeactivatedAt
		// A collector cannot read namespaces, and a deleted namespace has no labels.
		if len(labels) > 0 {
			p.labels = append(p.labels, labelsFrom{r.ValidFrom, labels})
			c.latestLabels[p.namespace] = labels
		}
		return nil
	})
}

// A membership says which account each Subscription belongs to in one month.
type membership struct {
	contract.Record

	closed bool
	index  contract.Index
	shared map[string][]*contract.Account // By uid: those that several accounts select.
}

// membership returns the recorded accounts of a closed month, or the current ones.
func (c *Contracts) membership(ctx context.Context, month bill.Month) (*membership, error) {
	if m := c.months[month.String()]; m != nil {
		return m, nil
	}
	m := &membership{closed: month.Start().Before(c.closes.FirstOpen()), shared: map[string][]*contract.Account{}}
	m.Record = contract.Record{Period: month.Period(), Members: map[string]string{}}
	recorded := m.closed && c.closes.Covering(month).Period == month
	if m.closed {
		record, err := c.readRecord(ctx, month)
		if err != nil {
			return nil, err
		}
		if record != nil {
			m.Record = *record
			recorded = true
		}
	}
	for i := 0; !recorded && i < len(c.accounts); i++ {
		a := c.accounts[i].During(month)
		if m.closed { // A later close skipped it, because nothing was due.
			a.Minimum = nil
		}
		// A deleted account can still have Subscriptions whose closing fee is due.
		if a.DeletedAt.IsZero() || a.DeletedAt.AddDate(departedYears, 0, 0).After(month.Start()) {
			m.Accounts = append(m.Accounts, a)
		}
	}
	if m.Namespaces == nil {
		m.Namespaces = map[string]string{}
	}
	c.months[month.String()] = m
	m.index = contract.NewIndex(m.Accounts)
	m.Period = month.Period()
	return m, nil
}

// departedYears is how long after its deletion an account is considered for a month.
const departedYears = 3

// accountOf returns the uid of a Subscription's account, or "", and records the answer.
func (c *Contracts) accountOf(m *membership, uid string) string {
	account, decided := m.Members[uid]
	p := c.parties[uid]
	if decided || p == nil || len(m.Accounts) == 0 {
		return account
	}
	candidate := contract.Candidate{Latest: c.latestLabels[p.namespace], DeactivatedAt: p.deactivatedAt}
	for _, l := range p.labels {
		if l.from.Before(m.Period.To) {
			candidate.InMonth = l.labels
		}
	}
	if found := m.index.Accounts(candidate, m.Period.Month()); len(found) > 0 {
		account = found[0].UID
		if len(found) > 1 && !m.closed { // Recorded selectors cannot be corrected.
			m.shared[uid] = found
		}
	}
	m.Members[uid] = account
	return account
}

// Addressee returns the account whose statement for the month billed carries a
// Subscription's amounts of the month concerned, or nil. A nil Contracts has none.
func (c *Contracts) Addressee(ctx context.Context, uid string, concerned, billed bill.Month) (*contract.Account, error) {
	if c == nil || len(c.accounts) == 0 {
		return nil, nil //nolint:nilnil // Having no account is not an error.
	}
	for _, month := range []bill.Month{concerned, billed} {
		m, err := c.membership(ctx, month)
		if err != nil {
			return nil, err
		}
		account := m.Members[uid]
		if month.Start().Equal(billed.Start()) { // No close would record the answer for another month.
			account = c.accountOf(m, uid)
		}
		if account != "" {
			return c.byUID[account], nil
		}
	}
	return nil, nil //nolint:nilnil // As above.
}

// Recorded returns the accounts and members that a month was closed with. It is empty for an
// open month. The caller must not change it.
func (c *Contracts) Recorded(ctx context.Context, month bill.Month) (contract.Record, error) {
	m, err := c.membership(ctx, month)
	if err != nil || !m.closed {
		return contract.Record{}, err
	}
	return m.Record, nil
}

// Account returns the newest version of the account with a uid, or nil.
func (c *Contracts) Account(uid string) *contract.Account {
	if c == nil {
		return nil
	}
	return c.byUID[uid]
}

// Conflicts returns, by namespace, the names of the accounts that compete for a Subscription
// whose account was needed so far.
func (c *Contracts) Conflicts() map[string][]string {
	conflicts := map[string][]string{}
	for _, m := range c.months {
		for uid, accounts := range m.shared {
			namespace, _, _ := strings.Cut(c.parties[uid].namespace, "/")
			for _, a := range accounts {
				conflicts[namespace] = append(conflicts[namespace], a.Name)
			}
			conflicts[namespace] = slices.Compact(slices.Sorted(slices.Values(conflicts[namespace])))
		}
	}
	return conflicts
}

// MinimumMonths returns the starts of the open months before a time for which an account that
// existed then has a minimum, so that they must be closed even without charges.
func (c *Contracts) MinimumMonths(before time.Time) (starts []time.Time) {
	if c == nil {
		return nil
	}
	for i := range c.accounts {
		a := &c.accounts[i]
		first := slices.MaxFunc([]time.Time{a.CreatedAt, c.closes.FirstOpen()}, time.Time.Compare)
		for month := bill.MonthOf(first); a.Minimum != nil && month.Start().Before(before) && a.ExistedAtEndOf(month); month = month.Next() {
			if a.OwesMinimum(month) && !slices.ContainsFunc(starts, month.Start().Equal) {
				starts = append(starts, month.Start())
			}
		}
	}
	return starts
}
