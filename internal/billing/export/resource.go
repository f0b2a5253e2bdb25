package export

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A resource collects what is exported for one Subscription, in any order. The name is
// that of the export format, FOCUS, for the thing that is billed. One without a uid has the
// amounts of BillingAccounts as a whole.
type resource struct {
	uid         uuid.UUID
	versions    map[int64]*focus.Subscription
	charges     []focus.Charge
	adjustments []*adjustment
	lines       []*line
}

// A version is the Subscription's metadata as stored at one point in time.
type version struct {
	ID        int64             `json:"id"`
	Namespace string            `json:"namespace"`
	Name      string            `json:"name"`
	Offering  string            `json:"offering"`
	Root      string            `json:"root"`
	Tenant    string            `json:"tenant"`
	Labels    map[string]string `json:"labels"`
}

// An adjustment is an amount that is billed in addition to the charges.
type adjustment struct {
	ID       string       `json:"id"`
	Item     int          `json:"item"`
	Version  int64        `json:"version"`
	Period   time.Time    `json:"period"`
	Kind     bill.Kind    `json:"kind"`
	Meter    meter.Name   `json:"meter"`
	Currency string       `json:"currency"`
	Amount   money.Micros `json:"amount"`
	Reason   string       `json:"reason"`
	Account  string       `json:"account"` // A uid, if it follows from a BillingAccount.
	Term     string       `json:"term"`
}

// version returns the version with an id. It is empty until its record is added.
func (r *resource) version(id int64) *focus.Subscription {
	if r.versions == nil {
		r.versions = map[int64]*focus.Subscription{}
	}
	if r.versions[id] == nil {
		r.versions[id] = &focus.Subscription{}
	}
	return r.versions[id]
}

// addRecord adds a JSON record of resources.sql.
func (r *resource) addRecord(text []byte) error {
	var record struct {
		Version    *version    `json:"version"`
		Adjustment *adjustment `json:"adjustment"`
		Line       *line       `json:"line"`
	}
	if err := json.Unmarshal(text, &record); err != nil {
		return fmt.Errorf("subscription %s: %w", r.uid, err)
	}
	switch v := record.Version; {
	case v != nil:
		*r.version(v.ID) = focus.Subscription{
			Version: v.ID, UID: r.uid.String(), Namespace: v.Namespace, Name: v.Name, Offering: v.Offering,
			RootID: v.Root, Tenant: v.Tenant, Tags: focus.Tags(v.Labels),
		}
	case record.Adjustment != nil:
		r.adjustments = append(r.adjustments, record.Adjustment)
	default:
		r.lines = append(r.lines, record.Line)
	}
	return nil
}

// entries returns the complete entries in a deterministic order. In a closed month, it
// compares them with the statements through l.
func (r *resource) entries(s *selection, g focus.Granularity, l *ledger) (e focus.Entries, err error) {
	uid := r.uid.String()
	namespaceUID := s.namespaceUIDs[uid]
	// A Subscription with only adjustments has no billed hours.
	if i := slices.IndexFunc(r.lines, func(l *line) bool { return s.accounts[l.Serial].uid == "" }); i >= 0 {
		namespaceUID = s.accounts[r.lines[i].Serial].namespaceUID
	}
	for _, v := range r.versions {
		v.NamespaceUID = namespaceUID
	}
	if e.Charges, err = focus.Sum(r.charges); err != nil {
		return e, fmt.Errorf("subscription %s: %w", r.uid, err)
	}
	for i := range e.Charges {
		c := &e.Charges[i]
		c.End = g.End(c.Start)
		c.Basis = s.bases[sku{c.OfferingUID, c.Meter}]
		c.Account = s.billing.of(uid, c.Start, "")
	}
	e.Charges = slices.DeleteFunc(e.Charges, func(c focus.Charge) bool { return s.billing.excludes(&c.Entry) })
	slices.SortFunc(r.adjustments, func(a, b *adjustment) int { return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Item, b.Item)) })
	for _, a := range r.adjustments {
		entry := focus.Entry{
			Subscription: r.version(a.Version), Account: s.billing.of(uid, a.Period, a.Account),
			Start: a.Period, End: focus.Month.End(a.Period), Meter: a.Meter, Currency: a.Currency, Amount: a.Amount,
		}
		if !s.billing.excludes(&entry) {
			e.Adjustments = append(e.Adjustments, focus.Adjustment{Entry: entry, ID: a.ID, Kind: a.Kind, Reason: a.Reason, TermID: a.Term})
		}
	}
	if s.closed {
		err = l.match(r, &e)
	}
	switch {
	case s.scoped:
		e.HideAccounts()
	case len(s.billing.terms) > 0 && r.uid != uuid.Nil:
		e.ApplyDiscounts(s.billing.discount)
	}
	return e, err
}
