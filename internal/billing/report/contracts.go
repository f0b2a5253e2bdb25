package report

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// Contracts reads the inputs of [settlement.Settle] for monthly terms and accounts. In a
// Snapshot with a scope, only the resulting lines without an AccountUID are valid.
type Contracts struct {
	snapshot *store.Snapshot
	closes   store.Closes

	accounts     []contract.Account
	byUID        map[string]*contract.Account
	parties      map[string]*party
	latestLabels map[string]map[string]string // By party.namespace.
	months       map[string]*membership
	records      recordIndex

	// terms are keyed by a re-rating's id and an Offering's name, or by "" and its uid.
	terms    map[[2]string]map[meter.Name]*contract.Monthly
	distinct map[string]*contract.Monthly // By their JSON, so that equal terms share a pool.
	drawn    map[contract.CreditKey]money.Micros
}

// NewContracts returns nil if the cluster has never had an account or monthly terms, and the
// proposed Offerings have none. Those are keyed by NAMESPACE/NAME.
func NewContracts(ctx context.Context, s *store.Snapshot, proposed map[string]contract.Pricing) (*Contracts, error) {
	return newContracts(ctx, s, proposed, true)
}

// newContracts is like NewContracts. Unless anyAccount is set, it ignores accounts that never had terms.
func newContracts(ctx context.Context, s *store.Snapshot, proposed map[string]contract.Pricing, anyAccount bool) (*Contracts, error) {
	used, err := postgres.One[bool](ctx, s.Tx, s.Query("the contracts", sqlFile("has_contracts"), pgx.NamedArgs{"any_account": anyAccount}))
	c := &Contracts{
		snapshot: s, byUID: map[string]*contract.Account{}, parties: map[string]*party{}, latestLabels: map[string]map[string]string{},
		months: map[string]*membership{}, terms: map[[2]string]map[meter.Name]*contract.Monthly{}, distinct: map[string]*contract.Monthly{},
	}
	for name, pricing := range proposed {
		err = cmp.Or(err, c.addTerms(proposalID, name, pricing))
	}
	if err != nil || !used && len(c.distinct) == 0 {
		return nil, err
	}
	if c.accounts, err = s.Accounts(ctx); err != nil {
		return nil, err
	}
	for i := range c.accounts {
		c.byUID[c.accounts[i].UID] = &c.accounts[i]
	}
	type terms struct {
		Offering, Rerating string
		Pricing            contract.Pricing
	}
	err = postgres.Each(ctx, s.Tx, s.Query("the monthly terms", sqlFile("monthly_terms"), nil), func(t *terms) error {
		return c.addTerms(t.Rerating, t.Offering, t.Pricing)
	})
	if err == nil {
		c.closes, err = s.Closes(ctx)
	}
	if err != nil {
		return nil, err
	}
	return c, c.readParties(ctx)
}

// proposalID stands for the re-rating that is being computed. No stored id has this form.
const proposalID = ":"

func (c *Contracts) addTerms(reratingID, offering string, pricing contract.Pricing) error {
	terms := pricing.Terms()
	for name, t := range terms {
		text, err := json.Marshal(t)
		if err != nil {
			return fmt.Errorf("cannot read the monthly terms of %s: %w", name, err)
		}
		c.distinct[string(text)] = cmp.Or(c.distinct[string(text)], t)
		terms[name] = c.distinct[string(text)]
	}
	c.terms[[2]string{reratingID, offering}] = terms
	return nil
}

// Charges returns a reader that adds up the quantities that monthly terms need. A nil
// Contracts needs none.
func (c *Contracts) Charges(s *store.Snapshot) store.ChargeReader {
	r := store.ChargeReader{Snapshot: s}
	if c == nil || len(c.distinct) == 0 {
		return r
	}
	r.Unweighed = meter.Sources()
	for _, terms := range c.terms {
		r.Unweighed = slices.DeleteFunc(r.Unweighed, func(m meter.Name) bool { return terms[m] != nil })
	}
	return r
}

// AsOf forgets the closes after a month, so that its close can be verified.
func (c *Contracts) AsOf(closed bill.Month) {
	if c != nil {
		c.closes = slices.DeleteFunc(c.closes, func(m store.Close) bool { return m.Period > closed })
		c.records = recordIndex{}
	}
}

// A MonthQuery selects the inputs of one month's contracts.
type MonthQuery struct {
	Period bill.Month

	// Charges are the month's charges. If nil, they are read: for the Subscriptions in UIDs,
	// or all, and through each one's hour in Through, or all.
	Charges []store.ChargeSum
	UIDs    []string
	Through map[string]time.Time

	AssumedCurrency string // For fees without a currency, unless the month's close named one.

	// AsCharged leaves out provisional charges, corrections, re-ratings and booked idle shares.
	AsCharged bool

	// Verified, if set, is the close to reproduce; see [Contracts.AsOf].
	Verified *bill.Month
}

// Month returns the Contract of a month: on the recorded terms if it is closed, and on the
// current ones otherwise.
func (c *Contracts) Month(ctx context.Context, q MonthQuery) (*settlement.Contract, error) {
	m, err := c.membership(ctx, q.Period)
	if err != nil {
		return nil, err
	}
	month := &settlement.Contract{Record: m.Record}
	if err := c.readLines(ctx, month, q); err != nil {
		return nil, err
	}
	for _, l := range month.Base {
		c.accountOf(m, l.UID)
	}
	layers, err := c.layers(ctx, month, q.Verified != nil)
	if q.AsCharged {
		layers = nil
	}
	month.Terms = c.termsUnder(m, layers)
	if err == nil && q.Verified == nil {
		month.Balances, err = c.balances(ctx)
	}
	return month, err
}

func (c *Contracts) readLines(ctx context.Context, month *settlement.Contract, q MonthQuery) (err error) {
	s := c.snapshot
	switch {
	case q.Charges != nil:
	case q.Through != nil:
		q.Charges, err = c.Charges(s).Checked().Through(ctx, q.Period, q.UIDs, q.Through)
	default:
		q.Charges, err = c.Charges(s).Checked().Month(ctx, q.Period, q.UIDs)
	}
	if err != nil {
		return err
	}
	assumed := cmp.Or(c.closes.Covering(q.Period).AssumedCurrency, q.AssumedCurrency)
	month.Base = slices.Grow(month.Base, len(q.Charges))
	for i := range q.Charges {
		if q.Charges[i].Final || !q.AsCharged {
			month.Base = append(month.Base, q.Charges[i].Line(assumed))
		}
	}
	args := pgx.NamedArgs{"from": q.Period.Start(), "before": nil, "uids": q.UIDs}
	if q.Verified != nil {
		args["before"] = q.Verified.End()
	}
	return postgres.Each(ctx, s.Tx, s.Query("the adjustments", sqlFile("month_adjustments"), args), func(l *settlement.Line) error {
		if l.Kind.Contractual() {
			month.Booked = append(month.Booked, *l)
		} else if !q.AsCharged {
			month.Base = append(month.Base, *l)
		}
		return nil
	})
}

// layers returns the month's re-ratings that are in effect, or that were when it was recorded.
func (c *Contracts) layers(ctx context.Context, month *settlement.Contract, recorded bool) (layers []*rerating.Layer, err error) {
	read := c.snapshot.Reratings
	if recorded {
		read = c.snapshot.AllReratings
	}
	all, err := read(ctx, month.Period.Month())
	inEffect := []string{}
	for i := range all {
		if !recorded || slices.Contains(month.Reratings, all[i].ID) {
			layers = append(layers, &all[i].Layer)
			inEffect = append(inEffect, all[i].ID)
		}
	}
	month.Reratings = inEffect
	return layers, err
}

// termsUnder returns the Offerings' monthly terms, as re-ratings have replaced them.
func (c *Contracts) termsUnder(m *membership, layers []*rerating.Layer) termsFunc {
	terms := func(uid string, source meter.Name) settlement.Terms {
		p := c.parties[uid]
		if p == nil {
			return settlement.Terms{}
		}
		// An Offering that is restored has a new uid, but its name and terms stay.
		return settlement.Terms{Monthly: c.terms[[2]string{"", p.offeringUID}][source.Meter()], Offering: p.offering, Namespace: cmp.Or(m.Namespaces[uid], p.namespace)}
	}
	for _, l := range layers {
		terms = c.replacing(m, terms, l, l.ID)
	}
	return func(uid string, source meter.Name) settlement.Terms {
		t := terms(uid, source)
		if t.Monthly != nil && t.Monthly.PerAccount() && m.Members[uid] == "" {
			m.Namespaces[uid] = t.Namespace
		}
		return t
	}
}

type termsFunc = func(uid string, source meter.Name) settlement.Terms

// replacing returns the terms that a layer sets, or else the earlier ones. Terms of a whole
// account change for all of its Subscriptions if the layer covers one, or each part would get
// an allowance of its own.
func (c *Contracts) replacing(m *membership, earlier termsFunc, l *rerating.Layer, id string) termsFunc {
	pool := func(uid string) [2]string {
		p := cmp.Or(c.parties[uid], &party{})
		return [2]string{p.offering, cmp.Or(m.Members[uid], m.Namespaces[uid], p.namespace)}
	}
	pools := map[[2]string]bool{}
	for uid := range l.Covered {
		pools[pool(uid)] = true
	}
	return func(uid string, source meter.Name) settlement.Terms {
		t := earlier(uid, source)
		set, listed := c.terms[[2]string{id, t.Offering}]
		replacement := set[source.Meter()]
		named := l.Named == nil || slices.ContainsFunc(l.Named, func(m meter.Name) bool { return m.Covers(source) })
		if !listed || !named || replacement == nil && !l.Complete {
			return t
		}
		shared := t.Monthly != nil && t.Monthly.PerAccount() || replacement != nil && replacement.PerAccount()
		if _, covered := l.Covered[uid]; covered || l.Covered == nil || shared && pools[pool(uid)] {
			t.Monthly = replacement
		}
		return t
	}
}

// Propose returns a month with more lines, and with the monthly terms that were proposed to
// NewContracts wherever the layer, which may be nil, applies.
func (c *Contracts) Propose(month *settlement.Contract, layer *rerating.Layer, lines []settlement.Line) *settlement.Contract {
	proposed := *month
	proposed.Base = slices.Concat(month.Base, lines)
	m := c.months[month.Period.String()]
	for _, l := range lines {
		c.accountOf(m, l.UID)
	}
	if layer != nil {
		proposed.Terms = c.replacing(m, month.Terms, layer, proposalID)
	}
	return &proposed
}

// Drawn returns what is booked against each credit.
func (c *Contracts) Drawn(ctx context.Context) (map[contract.CreditKey]money.Micros, error) {
	if c.drawn != nil {
		return c.drawn, nil
	}
	type row struct {
		contract.CreditKey

		Amount money.Micros
	}
	c.drawn = map[contract.CreditKey]money.Micros{}
	return c.drawn, postgres.Each(ctx, c.snapshot.Tx, c.snapshot.Query("the credits", sqlFile("drawn_credits"), nil), func(r *row) error {
		c.drawn[r.CreditKey] = r.Amount
		return nil
	})
}

// balances returns what is left of each credit that an account has now.
func (c *Contracts) balances(ctx context.Context) (map[contract.CreditKey]money.Micros, error) {
	drawn, err := c.Drawn(ctx)
	balances := map[contract.CreditKey]money.Micros{}
	for i := range c.accounts {
		for _, credit := range c.accounts[i].Credits {
			key := contract.CreditKey{AccountUID: c.accounts[i].UID, ID: credit.ID, Currency: credit.Currency}
			granted, overflow := credit.Micros()
			balances[key] = granted - drawn[key]
			err = cmp.Or(err, overflow)
		}
	}
	return balances, err
}

// Attach gives each of the months that a close settles its Contract. It adds the closed months
// whose contracts have changed, and returns those that retention has dropped. months, which may
// be empty, are from a Settler, and last is the open month.
func (c *Contracts) Attach(ctx context.Context, months []settlement.Month, last MonthQuery) (all []settlement.Month, dropped []bill.Month, err error) {
	var periods []bill.Month
	if last.Period.Start().Equal(c.closes.FirstOpen()) || last.Through != nil {
		if periods, dropped, err = changedMonths(ctx, c.snapshot, c.closes, true); err != nil {
			return nil, nil, err
		}
	}
	for _, period := range append(periods, last.Period) {
		m := settlement.Month{Record: settlement.Record{Period: period.Period()}}
		q := last
		if i := slices.IndexFunc(months, func(m settlement.Month) bool { return m.Period.From.Equal(period.Start()) }); i >= 0 {
			m = months[i]
		}
		q.Period = period
		if period != last.Period {
			q.Charges = nil
		}
		if m.Contract, err = c.Month(ctx, q); err != nil {
			return nil, nil, err
		}
		all = append(all, m)
	}
	return all, dropped, nil
}

// Members returns the uids of the Subscriptions that belong to an account in any of the months.
func (c *Contracts) Members(ctx context.Context, accountUID string, months ...bill.Month) ([]string, error) {
	members := map[string]bool{}
	for _, month := range months {
		m, err := c.membership(ctx, month)
		if err != nil {
			return nil, err
		}
		for uid := range c.parties {
			if c.accountOf(m, uid) == accountUID {
				members[uid] = true
			}
		}
	}
	return slices.AppendSeq([]string{}, maps.Keys(members)), nil
}

// bound returns those of the selected Subscriptions whose charges a contract can change in a month:
// the members of accounts with a discount, minimum or credit. It returns selected, where nil is all,
// if there are monthly terms or if those are most of the Subscriptions.
func (c *Contracts) bound(ctx context.Context, month bill.Month, selected []string) ([]string, error) {
	if len(c.distinct) > 0 {
		return selected, nil
	}
	m, err := c.membership(ctx, month)
	if err != nil {
		return nil, err
	}
	hasTerms := map[string]bool{}
	isSelected := setOf(selected)
	uids := []string{}
	for i := range m.Accounts {
		if a := &m.Accounts[i]; len(a.Discounts) > 0 || a.Minimum != nil || len(a.Credits) > 0 {
			hasTerms[a.UID] = true
		}
	}
	for uid := range c.parties {
		if len(hasTerms) > 0 && (selected == nil || isSelected[uid]) && hasTerms[c.accountOf(m, uid)] {
			uids = append(uids, uid)
		}
	}
	if len(uids) > len(c.parties)/2 {
		return selected, nil
	}
	return uids, nil
}

// Neighbors returns the Subscriptions in the namespaces of those in uids, with which they may
// share monthly terms. Nil stays nil.
func (c *Contracts) Neighbors(uids []string) []string {
	if uids == nil {
		return nil
	}
	namespaces := map[string]bool{}
	all := []string{}
	for _, uid := range uids {
		if p := c.parties[uid]; p != nil {
			namespaces[p.namespace] = true
		}
	}
	for uid, p := range c.parties {
		if namespaces[p.namespace] {
			all = append(all, uid)
		}
	}
	return all
}
