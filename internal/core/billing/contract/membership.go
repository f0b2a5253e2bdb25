package contract

import (
	"cmp"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A Record holds the inputs of a month's contracts that can change later. A close stores its
// JSON, and the month is settled again on the same terms.
type Record struct {
	Platform

	Period   bill.Period `json:"period"`   // A whole month.
	Accounts []Account   `json:"accounts"` // As [Account.During] returns them.

	// Members maps Subscription uids to account uids, or to "" for those without an account.
	Members map[string]string `json:"members"`

	// Offerings has the NAMESPACE/NAME of each member's Offering, if any account's terms name one.
	Offerings map[string]string `json:"offerings,omitempty"`

	// Namespaces identify those of the Subscriptions that share monthly terms without an account.
	Namespaces map[string]string `json:"namespaces,omitempty"`

	// Successors maps each Subscription that shares the monthly terms of an earlier one to the
	// uid of the first. In the records of earlier releases, none does.
	Successors map[string]string `json:"successors,omitempty"`

	Reratings []string `json:"reratings"` // The ids of those in effect, oldest first.
}

// First returns the uid of the first Subscription in the line of successors that uid belongs to.
func (r Record) First(uid string) string { return cmp.Or(r.Successors[uid], uid) }

// Item returns what an amount of a Subscription, or of an account if uid is empty, pays for.
func (r Record) Item(uid string, source meter.Name) Item {
	return Item{Source: source, Offering: r.Offerings[uid]}
}

// CreatedLater returns the uids of the accounts that did not exist in the month.
func (r Record) CreatedLater() map[string]bool {
	uids := map[string]bool{}
	for i := range r.Accounts {
		if r.Accounts[i].CreatedLater {
			uids[r.Accounts[i].UID] = true
		}
	}
	return uids
}

// A Membership says which account each Subscription belongs to in one month. It decides a
// Subscription's account when first asked, because a close must record, and can be blocked by,
// only the Subscriptions that it bills.
type Membership struct {
	month   bill.Month
	record  Record
	closed  bool
	parties *Parties
	index   Index

	// These are by Subscription uid.
	conflicts     map[string][]*Account
	labelledLater map[string]bool

	createdLater map[string]bool // By account uid.
}

// departedYears is how long after its deletion an account is considered for a month. It can
// still have Subscriptions whose closing fee is due.
const departedYears = 3

// OpenMembership returns that of an open month, on the terms that the accounts had in it.
func OpenMembership(month bill.Month, accounts []History, parties *Parties) *Membership {
	return newMembership(month, Record{Accounts: accountsDuring(month, accounts), Successors: parties.successors(month)}, parties)
}

// RecordedMembership returns that of a closed month, on the terms that a close recorded.
func RecordedMembership(month bill.Month, record Record, parties *Parties) *Membership {
	m := newMembership(month, record, parties)
	m.closed = true
	return m
}

// SkippedMembership returns that of a month that the close of a later one has closed. Nothing
// was due then, so no minimum applies.
func SkippedMembership(month bill.Month, accounts []History, parties *Parties) *Membership {
	record := Record{Accounts: WithoutMinimums(accountsDuring(month, accounts)), Successors: parties.successors(month)}
	return RecordedMembership(month, record, parties)
}

func accountsDuring(month bill.Month, accounts []History) (during []Account) {
	for _, h := range accounts {
		deleted := h.Newest().DeletedAt
		if deleted.IsZero() || deleted.AddDate(departedYears, 0, 0).After(month.Start()) {
			in := h.In(month)
			during = append(during, in.During(month))
		}
	}
	return during
}

func newMembership(month bill.Month, record Record, parties *Parties) *Membership {
	record.Period = month.Period()
	if record.Members == nil {
		record.Members = map[string]string{}
	}
	if record.Offerings == nil && slices.ContainsFunc(record.Accounts, func(a Account) bool { return a.anyLimits(Limits.namesOfferings) }) {
		record.Offerings = map[string]string{}
	}
	return &Membership{
		month: month, record: record, parties: parties, index: NewIndex(record.Accounts),
		conflicts: map[string][]*Account{}, labelledLater: map[string]bool{}, createdLater: record.CreatedLater(),
	}
}

// Record returns the month's accounts and members. It shares their maps with m, so that the
// record of a close also has the Subscriptions that were addressed after the settlement.
// The caller must not change it.
func (m *Membership) Record() Record { return m.record }

// AccountOf returns the uid of a Subscription's account, or "", and records the answer. Of
// several accounts it returns the oldest; see [Membership.Conflicts].
func (m *Membership) AccountOf(uid string) string {
	account, decided := m.record.Members[uid]
	p := m.parties.byUID[uid]
	if decided || p == nil || len(m.record.Accounts) == 0 {
		return account
	}
	found, labelledLater := m.index.Accounts(m.parties.candidate(p, m.month), m.month)
	if labelledLater && m.closed { // No close would check what the label changes.
		found = nil
	} else if labelledLater {
		m.labelledLater[uid] = true
	}
	if len(found) > 0 {
		account = found[0].UID
	}
	if len(found) > 1 && !m.closed { // Recorded selectors cannot be corrected.
		m.conflicts[uid] = found
	}
	m.record.Members[uid] = account
	if m.record.Offerings != nil {
		m.record.Offerings[uid] = p.offering
	}
	return account
}

// Addressee returns the uid of the account whose statement for m's month carries a
// Subscription's amounts of the month concerned, or "". That is the account that it had in the
// month concerned or, if none is recorded, the one that it has in m's.
func (m *Membership) Addressee(uid string, concerned *Membership) string {
	// The account of the month concerned is not decided here, because no close would record it.
	if account := concerned.record.Members[uid]; account != "" {
		return account
	}
	return m.AccountOf(uid)
}

// Members returns the uids of an account's Subscriptions, in no order.
func (m *Membership) Members(accountUID string) (uids []string) {
	for uid := range m.parties.byUID {
		if m.AccountOf(uid) == accountUID {
			uids = append(uids, uid)
		}
	}
	return uids
}

// UnderContract returns the Subscriptions whose account has terms.
// If selected is not nil, it considers only those.
func (m *Membership) UnderContract(selected bill.Selection) []string {
	hasTerms := map[string]bool{}
	for i := range m.record.Accounts {
		a := &m.record.Accounts[i]
		if a.HasTerms() {
			hasTerms[a.UID] = true
		}
	}
	uids := []string{}
	if len(hasTerms) == 0 {
		return uids
	}
	for uid := range m.parties.byUID {
		if selected.Has(uid) && hasTerms[m.AccountOf(uid)] {
			uids = append(uids, uid)
		}
	}
	return uids
}

// Outdated returns the sorted names of the accounts whose newest version has other terms for the
// month than it is settled on. It leaves out those that the month does not bill.
func (m *Membership) Outdated(accounts []History) (names []string) {
	hasMembers := map[string]bool{}
	for _, account := range m.record.Members {
		hasMembers[account] = true
	}
	for _, h := range accounts {
		in := h.In(m.month)
		if (hasMembers[in.UID] || in.ExistedAtEndOf(m.month)) && h.Outdated(m.month) {
			names = append(names, in.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Conflicts returns, by namespace, the sorted names of the accounts that compete in any of the
// months for a Subscription whose account was asked for.
func Conflicts(months ...*Membership) map[string][]string {
	conflicts := map[string][]string{}
	for _, m := range months {
		for uid, accounts := range m.conflicts {
			namespace := m.parties.byUID[uid].namespaceName()
			for _, a := range accounts {
				conflicts[namespace] = append(conflicts[namespace], a.Name)
			}
		}
	}
	for namespace, names := range conflicts {
		slices.Sort(names)
		conflicts[namespace] = slices.Compact(names)
	}
	return conflicts
}
