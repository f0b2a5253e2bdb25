package contract

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Version is an account as it was recorded at one time.
type Version struct {
	Account

	ValidFrom time.Time `json:"-"`

	// AppliesFrom is the value of the annotation applies-from; see [ParseAppliesFrom]. It dates
	// only the version that sets or changes it.
	AppliesFrom string `json:"appliesFrom,omitempty"`
}

// A History holds the versions of one account, oldest first. It is not empty.
type History []Version

// Newest returns the account as it is now, or as it was when it was deleted.
func (h History) Newest() *Account { return &h[len(h)-1].Account }

// In returns the account on which a month is settled: as it stood at the month's end, with
// the later edits that name the month. BillTo and Budget are the newest. The result still has
// the terms of other months; see [Account.During].
func (h History) In(month bill.Month) Account {
	newest := h.Newest()
	in := *newest
	in.CreatedAt = h.createdAt()
	in.CreatedLater = !in.CreatedAt.Before(month.End())
	if h.allApply(month) {
		return in
	}
	in.Selector = h[0].Selector
	in.Discounts = nil
	in.Surcharges = nil
	in.Minimum = nil
	in.Credits = nil
	for i := range h {
		before := &Account{}
		if i > 0 {
			before = &h[i-1].Account
		}
		applies := h.effectiveFrom(i).Before(month.End())
		if applies && h.confirms(i) {
			in.setTerms(&h[i].Account)
			continue
		}
		in.apply(edit{before: before, after: &h[i].Account, month: month, whole: applies, dated: !h.decision(i).IsZero()})
	}
	return in
}

// Outdated reports whether a month is settled on another selector or other terms than the
// newest version has for it.
func (h History) Outdated(month bill.Month) bool {
	in := h.In(month)
	return !in.SameIn(month, h.Newest())
}

// SameIn reports whether two accounts have the same selector and the same terms for a month. It
// ignores when the terms begin and end.
func (a *Account) SameIn(month bill.Month, other *Account) bool {
	return a.undated(month).equal(other.undated(month))
}

func (h History) allApply(month bill.Month) bool {
	for i := range h {
		if !h.effectiveFrom(i).Before(month.End()) {
			return false
		}
	}
	return true
}

// decision returns the month from which the annotation applies version i, or zero if the version
// has not set or changed it.
func (h History) decision(i int) bill.Month {
	if i > 0 && h[i].AppliesFrom == h[i-1].AppliesFrom {
		return 0
	}
	month, _ := ParseAppliesFrom(h[i].AppliesFrom) // An invalid value is not recorded.
	return month
}

// confirms reports whether version i has a decision and edits no term. The decision then covers
// all earlier edits.
func (h History) confirms(i int) bool {
	return !h.decision(i).IsZero() && (i == 0 || h[i].terms().equal(h[i-1].terms()))
}

// effectiveFrom returns when the edit of version i takes effect. The first version counts from
// the creation of the object, which the controller can record much later.
func (h History) effectiveFrom(i int) time.Time {
	if month := h.decision(i); !month.IsZero() {
		return month.Start()
	}
	if i == 0 {
		return h[0].CreatedAt
	}
	return h[i].ValidFrom
}

// createdAt returns from when the account counts as existing.
func (h History) createdAt() time.Time {
	created := h.effectiveFrom(0)
	for i := range h {
		if from := h.effectiveFrom(i); from.Before(created) && h.confirms(i) {
			created = from
		}
	}
	return created
}

// tenures returns a copy of the account for each selector that it had in a month. CreatedAt and
// DeletedAt say when.
func (h History) tenures(month bill.Month) []Account {
	in := h.In(month)
	if in.CreatedLater {
		return nil
	}
	all := []Account{{UID: in.UID, CreatedAt: in.CreatedAt, DeletedAt: in.DeletedAt, Selector: h[0].Selector}}
	for i := 1; i < len(h); i++ {
		from := h.effectiveFrom(i)
		selects := h.confirms(i) || !reflect.DeepEqual(h[i].Selector, h[i-1].Selector)
		if !selects || !from.Before(month.End()) {
			continue
		}
		if from.Before(in.CreatedAt) {
			from = in.CreatedAt
		}
		all = slices.DeleteFunc(all, func(earlier Account) bool { return !earlier.CreatedAt.Before(from) })
		if len(all) > 0 {
			all[len(all)-1].DeletedAt = from
		}
		all = append(all, Account{UID: in.UID, CreatedAt: from, DeletedAt: in.DeletedAt, Selector: h[i].Selector})
	}
	return all
}

// An edit is the difference between two versions, as it concerns one month.
type edit struct {
	before, after *Account
	month         bill.Month

	// whole means that all of it applies. Otherwise only the additions do that name the month.
	whole bool

	// dated means that the annotation dates it. An undated edit of a term that is scheduled for a
	// later month stays with that schedule.
	dated bool
}

func (a *Account) apply(e edit) {
	a.Discounts = edited(e, a.Discounts, e.before.Discounts, e.after.Discounts)
	a.Surcharges = edited(e, a.Surcharges, e.before.Surcharges, e.after.Surcharges)
	a.Credits = edited(e, a.Credits, e.before.Credits, e.after.Credits)
	if e.whole && !reflect.DeepEqual(e.before.Selector, e.after.Selector) {
		a.Selector = e.after.Selector
	}
	minimum := e.after.Minimum
	if reflect.DeepEqual(e.before.Minimum, minimum) {
		return
	}
	scheduled := !e.dated && minimum != nil && !reflect.DeepEqual(a.Minimum, e.before.Minimum)
	if e.whole && !scheduled || a.Minimum == nil && minimum != nil && minimum.names(e.month) {
		a.Minimum = minimum
	}
}

// names reports whether the range is dated, and begins no later than a month.
func (m Months) names(month bill.Month) bool { return !m.From.IsZero() && m.From <= month }

// A term is a Discount, a Surcharge or a Credit.
type term interface {
	id() string
	names(month bill.Month) bool
}

func (d Discount) id() string  { return d.ID }
func (s Surcharge) id() string { return s.ID }
func (c Credit) id() string    { return c.ID }

func indexOf[T term](terms []T, id string) int {
	return slices.IndexFunc(terms, func(t T) bool { return t.id() == id })
}

// edited returns the terms that a month has after an edit changed a list from before to after.
func edited[T term](e edit, has, before, after []T) []T {
	has = slices.Clone(has)
	if e.whole {
		has = slices.DeleteFunc(has, func(t T) bool { return indexOf(before, t.id()) >= 0 && indexOf(after, t.id()) < 0 })
	}
	for _, t := range after {
		was := indexOf(before, t.id())
		if was >= 0 && reflect.DeepEqual(before[was], t) {
			continue
		}
		i := indexOf(has, t.id())
		scheduled := !e.dated && was >= 0 && (i < 0 || !reflect.DeepEqual(has[i], before[was]))
		applies := e.whole && !scheduled
		switch {
		case i >= 0 && applies:
			has[i] = t
		case i < 0 && (applies || t.names(e.month)):
			has = append(has, t)
		}
	}
	return has
}

// accountTerms are the fields of an account that a month keeps.
type accountTerms struct {
	Selector   Selector
	Discounts  []Discount
	Surcharges []Surcharge
	Minimum    *Minimum
	Credits    []Credit
}

// terms returns a copy in which equal terms are deeply equal.
func (a *Account) terms() accountTerms {
	return accountTerms{
		Selector: a.Selector, Discounts: sortedByID(a.Discounts), Surcharges: sortedByID(a.Surcharges), Minimum: a.Minimum, Credits: sortedByID(a.Credits),
	}
}

func (a *Account) setTerms(from *Account) {
	a.Selector = from.Selector
	a.Discounts = from.Discounts
	a.Surcharges = from.Surcharges
	a.Minimum = from.Minimum
	a.Credits = from.Credits
}

// undated returns the terms of a month without their dates.
func (a *Account) undated(month bill.Month) accountTerms {
	during := a.During(month)
	t := during.terms()
	for i := range t.Discounts {
		t.Discounts[i].Months = Months{}
	}
	for i := range t.Surcharges {
		t.Surcharges[i].Months = Months{}
	}
	for i := range t.Credits {
		t.Credits[i].Months = Months{}
	}
	if t.Minimum != nil {
		t.Minimum = &Minimum{Sum: t.Minimum.Sum}
	}
	return t
}

func (t accountTerms) equal(other accountTerms) bool { return reflect.DeepEqual(t, other) }

func sortedByID[T term](terms []T) []T {
	return slices.SortedFunc(slices.Values(terms), func(x, y T) int { return cmp.Compare(x.id(), y.id()) })
}
