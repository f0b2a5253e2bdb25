package statements_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

func TestRandomEdits(t *testing.T) { playEdits(t, 3) }

func TestConformanceRandomEdits(t *testing.T) { playEdits(t, *contractSeeds) }

const (
	chargedFee = 100 * unit
	plan       = "catalogue/plan"
	labelCount = 7
)

// playEdits edits accounts and labels around the ends of three months that have wrong fees, late
// charges and idle shares. January is then dropped, and a fourth month bills what remains.
func playEdits(t *testing.T, seeds uint64) {
	for seed := range seeds {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			p := newEditPlay(t, seed)
			for i, month := range contractMonths {
				p.month = month
				p.last = i == len(contractMonths)-1
				p.deliver()
				p.editSome(period(month).To.Add(-48*time.Hour), false)
				p.endMonth()
				p.editSome(period(month).To, true)
				p.rerateSome()
				p.closeMonth()
				p.checkBalances()
				if t.Failed() {
					t.Fatalf("after the close of %s; the edits were:\n%s", month, p.log)
				}
				if month == "2027-03" {
					p.dropJanuary()
				}
			}
			p.checkRightPrices()
			p.want(p.differences())
		})
	}
}

// An editPlay keeps its own account of what each month had, and bills that through the reference.
type editPlay struct {
	fixture

	random *rand.Rand
	month  string
	last   bool // The last month has no late charges and no wrong fee.
	serial int  // Makes each id and amount new.
	log    string

	customers []*customer
	tenants   []*tenant
	terms     map[string]map[string]reference.MonthlyTerms

	// charged has the fees as they were charged and re-rated. right has the right fees from the start.
	charged, right map[string]*reference.Ledger // By addressee.
	rightTotal     int64
	issued         []statement.Statement
}

// An agreement is what a month needs of an account's spec.
type agreement struct {
	reference.Contract

	selects string
}

type customer struct {
	account

	now     agreement
	ended   *agreement // That of the month that has ended. Nil if the account was deleted in it or before.
	later   bool       // It was created after that month.
	deleted bool
}

type tenant struct {
	subscription

	label, endLabel string
	holders         map[string][]*customer // By month.
	payers          map[string]payment     // By closed month.
	late            []charges
	unbilled        []reference.Entry
	rightFees       map[string]int64 // By month.
	wrongMonths     []string         // Those whose fee is charged and not re-rated yet.
}

// A payment says in which ledger a month of a Subscription is, and under which Offering it is pooled.
type payment struct{ addressee, offering string }

func newEditPlay(t *testing.T, seed uint64) *editPlay {
	p := &editPlay{
		fixture: newFixture(t), random: rand.New(rand.NewPCG(seed, 1)), month: contractMonths[0],
		terms: map[string]map[string]reference.MonthlyTerms{}, charged: map[string]*reference.Ledger{}, right: map[string]*reference.Ledger{},
	}
	allowance := map[string]reference.MonthlyTerms{"cpuHour": {Scope: "Account", Included: "4"}}
	p.terms[plan] = allowance
	pricing := fmt.Sprintf(`{`+monthlyFee+`, "shareIdle": true, "resourcePricing": [{"name": "cpuHour", "monthly": {"scope": "Account", "included": "4"}}]}`, chargedFee)
	for i := range 4 {
		u := &tenant{label: fmt.Sprint("t", i), holders: map[string][]*customer{}, payers: map[string]payment{}, rightFees: map[string]int64{}}
		u.subscription = p.Subscription(subscription{
			Namespace: fmt.Sprint("ns-", i), Name: "app", NamespaceLabels: billingtest.Tenant(u.label), Offering: plan, Pricing: pricing, ActivatedAt: at("2026-12"),
		})
		p.terms[u.Namespace] = allowance
		p.tenants = append(p.tenants, u)
	}
	for i := range 3 {
		p.create(fmt.Sprint("t", i), at("2027-01"), false)
	}
	p.noteHolders(p.month)
	return p
}

func (p *editPlay) next() int {
	p.serial++
	return p.serial
}

// deliver stores the month's charges, after the late ones of the month before.
func (p *editPlay) deliver() {
	idleHour := at(p.month + "-20")
	p.Measured(idleHour, "cpuHour", "100")
	p.Idle(idleHour, "cpuHour", 200*unit, "EUR")
	for _, u := range p.tenants {
		rows := []charges{cpu(p.month+"-02", 1+p.random.Int64N(5)), cpu(p.month+"-20", 1+p.random.Int64N(9)), fee(p.month, chargedFee)}
		u.rightFees[p.month] = chargedFee
		timely := len(rows)
		if !p.last {
			u.rightFees[p.month] = pickOne(p.random, []int64{20, 60, 100, 170}) * unit
			timely = min(timely, 1+p.random.IntN(5))
		}
		for _, c := range slices.Concat(u.late, rows[:timely]) {
			p.store(u, c)
		}
		u.late = rows[timely:]
	}
}

func (p *editPlay) store(u *tenant, c charges) {
	if c.Meter != "" {
		c.UnitPrice = 10 * unit
	}
	p.Charge(u.subscription, c)
	line := reference.Line{Currency: "EUR", Month: c.Hour.Format("2006-01"), Kind: "charge", Subject: c.Meter}
	if c.Meter == "" {
		line.Subject = "subscription"
		if u.rightFees[line.Month] != chargedFee {
			u.wrongMonths = append(u.wrongMonths, line.Month)
		}
	}
	u.unbilled = append(u.unbilled, reference.Entry{Line: line, Quantity: c.Quantity, Micros: c.Micros})
	if c.Hour.Day() == 20 { // A core costs 10.00, and its share is 2.00.
		line.Kind = "idle"
		u.unbilled = append(u.unbilled, reference.Entry{Line: line, Micros: c.Micros / 5})
	}
}

// rerateSome corrects wrong fees, at the latest before their charges are dropped or the play ends.
func (p *editPlay) rerateSome() {
	for _, u := range p.tenants {
		u.wrongMonths = slices.DeleteFunc(u.wrongMonths, func(month string) bool {
			due := p.last || month == "2027-01" && p.month == "2027-03"
			if !due && p.random.IntN(2) == 0 {
				return false
			}
			p.rerateFee(u.subscription, month, u.rightFees[month], false)
			line := reference.Line{Currency: "EUR", Month: month, Kind: "rerate", Subject: "subscription"}
			u.unbilled = append(u.unbilled, reference.Entry{Line: line, Micros: u.rightFees[month] - chargedFee})
			return true
		})
	}
}

func (p *editPlay) dropJanuary() {
	p.want(p.column(`SELECT name::text FROM finops_drop_months('subscription_charges', 'default', '2027-03-10Z', 31) AS name WHERE name::text LIKE '%2027%'`),
		"subscription_charges_2027_01")
}

func (p *editPlay) live() []*customer {
	return slices.DeleteFunc(slices.Clone(p.customers), func(c *customer) bool { return c.deleted })
}

// freeLabel returns a label that no account selects now.
func (p *editPlay) freeLabel() string {
	for {
		label := fmt.Sprint("t", p.random.IntN(labelCount))
		if !slices.ContainsFunc(p.live(), func(c *customer) bool { return c.now.selects == label }) {
			return label
		}
	}
}

func (p *editPlay) create(label string, when time.Time, afterEnd bool) {
	c := &customer{account: account{Name: fmt.Sprint("account-", p.next())}, now: agreement{selects: label}, later: afterEnd}
	for range 3 {
		p.changeTerms(c, "")(&c.now)
	}
	if afterEnd {
		c.ended = &agreement{selects: label}
	}
	p.customers = append(p.customers, c)
	p.record(c, when)
}

func (p *editPlay) record(c *customer, when time.Time) {
	terms, err := json.Marshal(c.now.Contract)
	p.must(err)
	c.Terms = string(terms[1 : len(terms)-1])
	c.Tenant = c.now.selects
	c.At = when
	c.account = p.Account(c.account)
	p.log += fmt.Sprintln(when, c.Name, c.Tenant, c.AppliesFrom, c.Terms)
}

func withTerm(terms []reference.Term, t reference.Term) []reference.Term {
	return append(withoutTerm(terms, t.ID), t)
}

func withoutTerm(terms []reference.Term, id string) []reference.Term {
	return slices.DeleteFunc(slices.Clone(terms), func(t reference.Term) bool { return t.ID == id })
}

// changeTerms returns an edit of the customer's terms. With from, it adds a term that begins then.
func (p *editPlay) changeTerms(c *customer, from string) func(*agreement) {
	n := p.next()
	term := reference.Term{ID: fmt.Sprint("term-", n), From: from}
	if p.random.IntN(3) == 0 {
		term.Until = p.month
	}
	choice := p.random.IntN(7)
	switch {
	case from == "" && choice == 0 && len(c.now.Discounts) > 0:
		id := pickOne(p.random, c.now.Discounts).ID
		return func(a *agreement) { a.Discounts = withoutTerm(a.Discounts, id) }
	case from == "" && choice == 1 && len(c.now.Credits) > 0:
		id := pickOne(p.random, c.now.Credits).ID
		return func(a *agreement) { a.Credits = withoutTerm(a.Credits, id) }
	case from == "" && choice == 2 && len(c.now.Credits) > 0:
		raised := pickOne(p.random, c.now.Credits)
		raised.Amount = fmt.Sprint(raised.Micros()/unit + 50)
		return func(a *agreement) { a.Credits = withTerm(a.Credits, raised) }
	case from == "" && choice <= 3:
		minimum := reference.Term{Amount: fmt.Sprint(100+p.random.IntN(300), ".", 100+n), Currency: "EUR"}
		return func(a *agreement) { a.Minimum = minimum }
	case choice%2 == 0:
		term.Percent = fmt.Sprint(5+p.random.IntN(30), ".", 100+n)
		return func(a *agreement) { a.Discounts = withTerm(a.Discounts, term) }
	}
	term.Amount = fmt.Sprint(50 + p.random.IntN(400))
	term.Currency = "EUR"
	return func(a *agreement) { a.Credits = withTerm(a.Credits, term) }
}

// editSome makes edits in the 48 hours from a time. After the month's end, an undated one must
// leave its amounts as they are, unless it blocks the close.
func (p *editPlay) editSome(from time.Time, afterEnd bool) {
	concerned := p.month
	if afterEnd {
		concerned = from.Format("2006-01")
		p.noteHolders(concerned)
	}
	for when := from.Add(p.pause()); when.Before(from.Add(48 * time.Hour)); when = when.Add(p.pause()) {
		if !afterEnd {
			p.edit(when, false)
			p.noteHolders(concerned)
			continue
		}
		before, blockedBefore := p.amounts()
		dated := p.edit(when, true)
		p.noteHolders(concerned)
		after, blockedAfter := p.amounts()
		if before != after && !dated && !blockedBefore && !blockedAfter {
			p.t.Errorf("the edit at %s changed %s from %s to %s", when, p.month, before, after)
		}
	}
}

func (p *editPlay) pause() time.Duration { return time.Duration(1+p.random.IntN(1500)) * time.Minute }

// amounts returns the month's bill by meter, and whether a change of account blocks its close.
func (p *editPlay) amounts() (text string, blocked bool) {
	p.must(p.Store.Read(p.t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		b, err := report.ReadGroupedBill(p.t.Context(), s, report.Query{Period: period(p.month), By: []bill.Key{bill.ByMeter}})
		p.must(err)
		groups, err := json.Marshal(b.Items)
		text = string(groups)
		return err
	}))
	return text, len(p.changedNamespaces()) > 0
}

func (p *editPlay) changedNamespaces() (namespaces []string) {
	p.must(p.Store.Read(p.t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		blockers, err := statements.Blockers(p.t.Context(), s, closeRequest(p.month))
		for _, b := range blockers {
			if b.Reason == statements.ReasonAccountChanged {
				namespaces = append(namespaces, b.Subject)
			}
		}
		return err
	}))
	return namespaces
}

// edit makes one edit, and reports whether it names the month that has ended.
func (p *editPlay) edit(when time.Time, afterEnd bool) (dated bool) {
	live := p.live()
	c := pickOne(p.random, live)
	switch choice := p.random.IntN(10); {
	case choice < 2:
		u := pickOne(p.random, p.tenants)
		u.label = fmt.Sprint("t", p.random.IntN(labelCount))
		u.subscription = p.relabel(u.subscription, u.label, when)
		p.log += fmt.Sprintln(when, u.Namespace, u.label)
		return false
	case choice == 2 && len(live) < 5 && !slices.ContainsFunc(live, func(c *customer) bool { return c.later }):
		p.create(p.freeLabel(), when, afterEnd)
		return false
	case choice == 3 && len(live) > 2 && !c.later:
		c.deleted = true
		p.DeleteAccount(c.account, when)
		p.log += fmt.Sprintln(when, c.Name, "deleted")
		return false
	case choice == 4:
		c.now.selects = p.freeLabel()
	case choice == 5 && afterEnd:
		p.changeBoth(c, p.changeTerms(c, p.month))
		dated = true
	case choice == 6 && afterEnd:
		p.changeBoth(c, p.changeTerms(c, ""))
		c.AppliesFrom = fmt.Sprint(p.month, "/", p.next())
		dated = true
	default:
		p.changeTerms(c, "")(&c.now)
	}
	p.record(c, when)
	return dated
}

func (p *editPlay) changeBoth(c *customer, change func(*agreement)) {
	change(&c.now)
	change(c.ended)
}

func (p *editPlay) noteHolders(month string) {
	for _, u := range p.tenants {
		for _, c := range p.live() {
			if c.now.selects == u.label {
				u.holders[month] = append(u.holders[month], c)
			}
		}
	}
}

func (p *editPlay) endMonth() {
	for _, c := range p.customers {
		c.ended = nil
		if !c.deleted {
			c.ended = new(c.now)
		}
	}
	for _, u := range p.tenants {
		u.endLabel = u.label
	}
}

// owner returns the account of a Subscription in the month that has ended, or nil.
func (p *editPlay) owner(u *tenant) *customer {
	for _, label := range []string{u.endLabel, u.label} {
		for _, c := range p.customers { // One that was created later is the last.
			if c.ended != nil && c.ended.selects == label {
				return c
			}
		}
	}
	return nil
}

// book moves the unbilled entries of a Subscription to the ledgers of their months.
func (p *editPlay) book(u *tenant) {
	payer := payment{addressee: u.Namespace, offering: plan}
	if c := p.owner(u); c != nil {
		payer.addressee = c.Name
		if c.later {
			payer.offering = u.Namespace
		}
	}
	u.payers[p.month] = payer
	for _, e := range u.unbilled {
		to := u.payers[e.Month]
		e.Offering = to.offering
		p.ledger(p.charged, to.addressee).Add(e)
		if e.Kind == "rerate" {
			continue
		}
		if e.Subject == "subscription" {
			e.Micros = u.rightFees[e.Month]
		}
		p.ledger(p.right, to.addressee).Add(e)
	}
	u.unbilled = nil
}

func (p *editPlay) ledger(of map[string]*reference.Ledger, addressee string) *reference.Ledger {
	if of[addressee] == nil {
		of[addressee] = reference.NewLedger(p.terms)
	}
	return of[addressee]
}

// An accountLine has the account only if it is a line of the whole account. The others go to a
// later account if their month had none.
type accountLine struct {
	reference.Line

	account string
}

func addLine(sums map[accountLine]int64, addressee string, line reference.Line, micros int64) {
	key := accountLine{Line: line}
	if bill.Kind(line.Kind).PerAccount() {
		key.account = addressee
	}
	sums[key] += micros
	if sums[key] == 0 {
		delete(sums, key)
	}
}

// closeLedgers returns the lines that the reference bills for the month.
func (p *editPlay) closeLedgers() map[accountLine]int64 {
	contracts := map[string]reference.Contract{}
	for _, c := range p.customers {
		if c.ended != nil && (!c.later || slices.ContainsFunc(p.tenants, func(u *tenant) bool { return p.owner(u) == c })) {
			contracts[c.Name] = c.ended.Contract
			p.ledger(p.charged, c.Name)
			p.ledger(p.right, c.Name)
		}
	}
	want := map[accountLine]int64{}
	for addressee, ledger := range p.charged {
		for line, micros := range ledger.Close(p.month, contracts[addressee]) {
			addLine(want, addressee, line, micros)
		}
		for micros := range maps.Values(p.right[addressee].Close(p.month, contracts[addressee])) {
			p.rightTotal += micros
		}
	}
	return want
}

func (p *editPlay) closeMonth() {
	for _, u := range p.tenants {
		p.book(u)
	}
	want := p.closeLedgers()
	blocked := p.changedNamespaces()
	for _, u := range p.tenants {
		for _, c := range u.holders[p.month] {
			shortfall := want[accountLine{Line: reference.Line{Currency: "EUR", Month: p.month, Kind: "shortfall"}, account: c.Name}]
			if c != p.owner(u) && shortfall > 0 && !slices.Contains(blocked, u.Namespace) {
				p.t.Errorf("%s pays a shortfall while its former namespace %s is billed to another, and nothing blocks the close", c.Name, u.Namespace)
			}
		}
	}

	issued := p.close(closeRequest(p.month, statements.Waivable...)).Statements
	p.issued = append(p.issued, issued...)
	got := map[accountLine]int64{}
	for _, s := range issued {
		for _, l := range s.Lines {
			line := reference.Line{Currency: s.Currency, Month: l.Period.String(), Kind: string(l.Kind), Subject: string(l.Source()) + l.TermID}
			addLine(got, s.Addressee(), line, int64(l.Exact))
		}
	}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(accountLine{})); diff != "" {
		p.t.Errorf("-reference, +statements:\n%s", diff)
	}
	for _, c := range p.customers {
		c.later = false
	}
}

// checkBalances checks that each credit is drawn, expired or left, and drawn as the statements say.
func (p *editPlay) checkBalances() {
	var summaries map[string]*report.AccountSummary
	p.must(p.Store.Read(p.t.Context(), store.Scope{}, func(s *store.Snapshot) (err error) {
		summaries, err = report.AccountSummaries(p.t.Context(), s, bill.MonthNamed(p.month).Next())
		return err
	}))
	for _, c := range p.live() {
		drawn := map[string]int64{}
		for line, micros := range lineSums(p.issued, c.Name) {
			if line.Kind == string(bill.KindPrepaid) {
				drawn[line.Subject] -= micros
			}
		}
		want := map[string][]int64{}
		for id, micros := range drawn { // A credit that was removed keeps what it has paid.
			want[id] = []int64{micros, micros}
		}
		for _, credit := range c.now.Credits {
			want[credit.ID] = []int64{credit.Micros(), drawn[credit.ID]}
		}
		got := map[string][]int64{}
		for _, b := range summaries[c.UID].Credits {
			got[b.ID] = []int64{int64(b.Drawn + b.Estimated + b.Expired + b.Balance), int64(b.Drawn)}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			p.t.Errorf("granted and drawn of %s: -want, +got:\n%s", c.Name, diff)
		}
	}
}

func (p *editPlay) checkRightPrices() {
	if got := int64(p.issuedTotal()["EUR"]); got != p.rightTotal {
		p.t.Errorf("the statements add up to %d micros, and would to %d at the right prices; the edits were:\n%s", got, p.rightTotal, p.log)
	}
}
