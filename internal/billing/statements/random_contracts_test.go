package statements_test

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

var contractSeeds = flag.Uint64("contract-seeds", 100, "number of seeds in TestConformanceRandomContracts")

func TestRandomContracts(t *testing.T) { playContracts(t, 2) }

func TestConformanceRandomContracts(t *testing.T) { playContracts(t, *contractSeeds) }

var (
	contractMonths     = []string{"2027-01", "2027-02", "2027-03", "2027-04"}
	contractMeters     = []string{"subscription", "cpuHour", "ramGbHour", "storage"}
	contractSources    = []string{"subscription", "cpuHour", "cpuHour", "ramGbHour", "storage/ssd", "storage/hdd"}
	contractCurrencies = []string{"EUR", "EUR", "EUR", "EUR", "CHF"}
	contractChoices    = reference.Choices{
		Months: contractMonths, Meters: append([]string{"storage/ssd"}, contractMeters...),
		Offerings: []string{"catalogue/small", "catalogue/large"}, Currencies: contractCurrencies,
	}
)

// playContracts closes four months of random usage and terms, with late charges, adjustments,
// edited discounts and killed closes.
func playContracts(t *testing.T, seeds uint64) {
	for seed := range seeds {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			p := newContractPlay(t, seed)
			for _, month := range contractMonths {
				p.deliver(month)
				p.adjustSome(month)
				if p.random.IntN(3) == 0 {
					p.editDiscounts()
				}
				open := p.bill(store.Scope{}, report.Query{Period: period(month)}).Total
				issued := p.closeDespiteKills(month)
				p.issued = append(p.issued, issued...)
				p.checkReference(month, issued)
				p.equal("the open bill of "+month, p.billed(month, ""), open)
				p.checkCredits(month)
				if t.Failed() {
					t.Fatalf("terms: %s\ncontract: %s", p.json(p.terms), p.json(p.contract))
				}
			}
			for _, month := range contractMonths {
				for _, name := range []string{"", "acme"} {
					p.equal("the bill of "+month+" "+name, p.billed(month, name), p.bill(store.Scope{}, report.Query{Period: period(month), Account: name}).Total)
				}
				p.wantExport(month)
			}
			p.want(p.differences())
		})
	}
}

// A contractPlay has three addressees. The accounts acme and split have the same contract and
// usage, which split spreads over twice as many namespaces. The namespace solo has no account.
type contractPlay struct {
	fixture

	random   *rand.Rand
	terms    map[string]map[string]reference.MonthlyTerms
	contract reference.Contract
	accounts []account
	users    []*user
	ledgers  map[string]*reference.Ledger
	issued   []statement.Statement
}

// A payer is a Subscription with the addressee of its statements.
type payer struct {
	subscription

	addressee string
}

// A user is a source of charges. Its halves, if any, divide a copy of each between them.
type user struct {
	payer

	halves  []payer
	next    time.Time // The hour of its next charge.
	charged []reference.Line
}

func newContractPlay(t *testing.T, seed uint64) *contractPlay {
	p := &contractPlay{
		fixture: newFixture(t), random: rand.New(rand.NewPCG(seed, 0)),
		terms: map[string]map[string]reference.MonthlyTerms{}, ledgers: map[string]*reference.Ledger{},
		accounts: []account{{Name: "acme"}, {Name: "split"}},
	}
	for _, name := range []string{"acme", "split", "solo"} {
		p.ledgers[name] = reference.NewLedger(p.terms)
	}
	p.CustomMeter(meter.Custom{Name: "storage", Unit: "GiB-Hours"}, at("2027-01"))
	p.contract = reference.RandomContract(p.random, contractChoices)
	p.editDiscounts()

	offerings := contractChoices.Offerings
	pricing := map[string]string{offerings[0]: p.randomPricing(offerings[0]), offerings[1]: p.randomPricing(offerings[1])}
	for i := range 5 {
		offering := pickOne(p.random, offerings)
		subscribe := func(addressee, namespace string) payer {
			return payer{addressee: addressee, subscription: p.Subscription(subscription{
				Namespace: namespace, Name: fmt.Sprint("app-", i), NamespaceLabels: billingtest.Tenant(addressee), Offering: offering, Pricing: pricing[offering],
			})}
		}
		u := &user{next: at("2027-01").Add(time.Duration(p.random.IntN(200)) * time.Hour)}
		if i < 3 {
			u.payer = subscribe("acme", fmt.Sprint("acme-", i%2))
			u.halves = []payer{subscribe("split", fmt.Sprint("left-", i%2)), subscribe("split", fmt.Sprint("right-", i%2))}
		} else {
			u.payer = subscribe("solo", "solo")
		}
		p.users = append(p.users, u)
	}
	return p
}

func pickOne[T any](r *rand.Rand, from []T) T { return from[r.IntN(len(from))] }

func (p *contractPlay) json(value any) string {
	text, err := json.Marshal(value)
	p.must(err)
	return string(text)
}

func (p *contractPlay) equal(what string, want, got any) {
	p.t.Helper()
	if fmt.Sprint(want) != fmt.Sprint(got) {
		p.t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func (p *contractPlay) randomPricing(offering string) string {
	p.terms[offering] = map[string]reference.MonthlyTerms{}
	var meters []map[string]any
	for _, name := range contractMeters[1:] {
		m := map[string]any{"name": name}
		if p.random.IntN(4) > 0 {
			p.terms[offering][name] = reference.RandomMonthlyTerms(p.random)
			m["monthly"] = p.terms[offering][name]
		}
		meters = append(meters, m)
	}
	return p.json(map[string]any{"resourcePricing": meters[:2], "customMeters": meters[2:]})
}

func (p *contractPlay) editDiscounts() {
	p.contract.Discounts = reference.RandomDiscounts(p.random, contractChoices)
	members := p.json(p.contract)
	for i, a := range p.accounts {
		a.Terms = members[1 : len(members)-1]
		p.accounts[i] = p.Account(a)
	}
}

// deliver stores charges up to the end of the month. Some users stop earlier, so their
// remaining charges are late.
func (p *contractPlay) deliver(month string) {
	for _, u := range p.users {
		until := period(month).To
		if p.random.IntN(3) == 0 {
			until = until.Add(-time.Duration(p.random.IntN(1200)) * time.Hour)
		}
		for ; u.next.Before(until); u.next = u.next.Add(time.Duration(1+p.random.IntN(300)) * time.Hour) {
			line := reference.Line{Currency: pickOne(p.random, contractCurrencies), Month: u.next.Format("2006-01"), Kind: "charge", Subject: pickOne(p.random, contractSources)}
			tenths, price := 5*(1+p.random.Int64N(60)), 10*(1+p.random.Int64N(300_000))
			u.charged = append(u.charged, line)
			p.charge(u.payer, u.next, line, tenths, price)
			if u.halves == nil {
				continue
			}
			// Usage is not divided where each Subscription has its own terms.
			if terms, has := p.terms[u.Offering][string(meter.Name(line.Subject).Meter())]; !has || terms.Scope == "Account" {
				part := 1 + p.random.Int64N(tenths-1)
				p.charge(u.halves[1], u.next, line, part, price)
				tenths -= part
			}
			p.charge(u.halves[0], u.next, line, tenths, price)
		}
	}
}

func (p *contractPlay) charge(to payer, hour time.Time, line reference.Line, tenths, price int64) {
	c := charges{Hour: hour, Meter: line.Subject, Currency: line.Currency, Quantity: fmt.Sprint(tenths/10, ".", tenths%10), UnitPrice: price, Micros: tenths * price / 10}
	if meter.Name(line.Subject).Custom() {
		c.ExactPrice = strconv.FormatInt(price, 10)
	}
	p.Charge(to.subscription, c)
	p.ledgers[to.addressee].Add(reference.Entry{Line: line, Subscription: to.UID, Offering: to.Offering, Quantity: c.Quantity, Micros: c.Micros})
}

// adjustSome books corrections and manual credits for this month or earlier ones.
func (p *contractPlay) adjustSome(month string) {
	for i := range p.random.IntN(3) {
		u := pickOne(p.random, p.users)
		if len(u.charged) == 0 {
			continue
		}
		line, micros := pickOne(p.random, u.charged), -1-p.random.Int64N(40*unit)
		if line.Kind = pickOne(p.random, []string{"credit", "correction", "correction"}); line.Kind == "correction" && p.random.IntN(2) == 0 {
			micros = -micros
		}
		if p.random.IntN(2) == 0 {
			line.Subject = ""
		}
		for _, to := range append([]payer{u.payer}, u.halves[:len(u.halves)/2]...) {
			p.adjust(statements.AdjustRequest{
				Booking: booking(fmt.Sprint(to.addressee, "-", month, "-", i)), Subscription: to.UID, Month: bill.MonthNamed(line.Month), Kind: bill.Kind(line.Kind),
				Amount: bill.Micros(micros), Currency: line.Currency, Meter: line.Subject, Allow: statements.Confirmable,
			})
			p.ledgers[to.addressee].Add(reference.Entry{Line: line, Offering: to.Offering, Micros: micros})
		}
		if u.halves != nil && p.random.IntN(2) == 0 {
			p.adjustAccounts(fmt.Sprint("own-", month, "-", i), line)
		}
	}
}

// adjustAccounts books a fee or credit for each account, in the month and currency of a line.
func (p *contractPlay) adjustAccounts(id string, line reference.Line) {
	line.Subject = ""
	line.Kind = pickOne(p.random, []string{"fee", "credit"})
	micros := 1 + p.random.Int64N(40*unit)
	if line.Kind == "credit" {
		micros = -micros
	}
	for _, a := range p.accounts {
		p.adjust(statements.AdjustRequest{
			Booking: booking(a.Name + "-" + id), Account: a.Name, Month: bill.MonthNamed(line.Month), Kind: bill.Kind(line.Kind),
			Amount: bill.Micros(micros), Currency: line.Currency, Allow: statements.Confirmable,
		})
		p.ledgers[a.Name].Add(reference.Entry{Line: line, Micros: micros})
	}
}

// closeDespiteKills cuts the connection of a close at ever later SQL statements until it
// succeeds, and then repeats it. Only the one that succeeds may write.
func (p *contractPlay) closeDespiteKills(month string) []statement.Statement {
	q, before := closeRequest(month, statements.Waivable...), p.rowCounts()
	for n := 1 + p.random.IntN(80); ; n += 1 + p.random.IntN(80) {
		result, killed, err := p.closeInterrupted(q, n, func(conn *pgx.Conn) { _ = conn.PgConn().Conn().Close() })
		if killed && err != nil {
			p.want(p.rowCounts(), before...)
			continue
		}
		p.must(err)
		after := p.rowCounts()
		p.want(lines(p.close(q)), lines(result)...)
		p.want(p.rowCounts(), after...)
		return result.Statements
	}
}

// lineSums returns the non-zero sums of an addressee's lines.
func lineSums(all []statement.Statement, addressee string) map[reference.Line]int64 {
	sums := map[reference.Line]int64{}
	for _, s := range all {
		for _, l := range s.Lines {
			if s.Addressee() == addressee {
				sums[reference.Line{Currency: s.Currency, Month: l.Period.String(), Kind: string(l.Kind), Subject: string(l.Source()) + l.TermID}] += int64(l.Exact)
			}
		}
	}
	maps.DeleteFunc(sums, func(_ reference.Line, micros int64) bool { return micros == 0 })
	return sums
}

func (p *contractPlay) checkReference(month string, issued []statement.Statement) {
	for addressee, ledger := range p.ledgers {
		contract := p.contract
		if addressee == "solo" {
			contract = reference.Contract{}
		}
		if diff := cmp.Diff(ledger.Close(month, contract), lineSums(issued, addressee)); diff != "" {
			p.t.Errorf("%s of %s: -reference, +statements:\n%s", month, addressee, diff)
		}
	}
	if diff := cmp.Diff(lineSums(issued, "acme"), lineSums(issued, "split")); diff != "" {
		p.t.Errorf("%s: -in two namespaces, +in four:\n%s", month, diff)
	}
}

// checkCredits compares each credit's balance in the next month with the statements.
func (p *contractPlay) checkCredits(closed string) {
	var summaries map[string]*report.AccountSummary
	p.must(p.Store.Read(p.t.Context(), store.Scope{}, func(s *store.Snapshot) (err error) {
		summaries, err = report.AccountSummaries(p.t.Context(), s, bill.MonthOf(period(closed).To))
		return err
	}))
	for _, a := range p.accounts {
		drawn := map[string]bill.Micros{}
		for line, micros := range lineSums(p.issued, a.Name) {
			if line.Kind == string(bill.KindPrepaid) {
				drawn[line.Subject] -= bill.Micros(micros)
			}
		}
		got := map[string][]bill.Micros{}
		for _, c := range summaries[a.UID].Credits {
			got[c.ID] = []bill.Micros{c.Drawn, c.Expired, c.Estimated + c.Balance}
		}
		want := map[string][]bill.Micros{}
		for _, c := range p.contract.Credits {
			if c.Recurring { // Its figures are those of the next month.
				want[c.ID] = []bill.Micros{0, 0, bill.Micros(c.Micros())}
				if c.Until != "" && c.Until <= closed {
					want[c.ID][2] = 0
				}
				continue
			}
			rest := bill.Micros(c.Micros()) - drawn[c.ID]
			if want[c.ID] = []bill.Micros{drawn[c.ID], 0, rest}; c.Until != "" && c.Until <= closed {
				want[c.ID] = []bill.Micros{drawn[c.ID], rest, 0}
			}
			if rest < 0 || drawn[c.ID] < 0 {
				p.t.Errorf("%s drew %d micros of %+v", a.Name, drawn[c.ID], c)
			}
		}
		p.equal("drawn, expired and left of "+a.Name+" after "+closed, want, got)
	}
}

// billed returns what the reference says that a month's bill must have, for an account or for all.
func (p *contractPlay) billed(month, name string) (sums bill.Sums) {
	for addressee, ledger := range p.ledgers {
		for currency, micros := range ledger.Bill(month) {
			if name == "" || name == addressee {
				p.must(sums.Add(currency, bill.Micros(micros)))
			}
		}
	}
	return sums
}

// wantExport compares the FOCUS export of a closed month with its statements.
func (f fixture) wantExport(month string) {
	f.t.Helper()
	var issued []statement.Statement
	var file bytes.Buffer
	f.must(f.Store.Read(f.t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		var err error
		issued, err = statements.List(f.t.Context(), s, statements.Filter{Month: bill.MonthNamed(month)})
		f.must(err)
		_, err = export.Write(f.t.Context(), s, export.Request{Month: bill.MonthNamed(month), Format: export.CSV, Granularity: focus.Day, Version: focus.V12}, &file)
		return err
	}))
	rows, err := csv.NewReader(&file).ReadAll()
	f.must(err)
	invoice, cost := slices.Index(rows[0], "InvoiceId"), slices.Index(rows[0], "BilledCost")
	want, got := map[string]int64{}, map[string]int64{}
	for _, s := range issued {
		want[string(s.Number)] = reference.Term{Amount: s.Total}.Micros()
	}
	for _, row := range rows[1:] {
		got[row[invoice]] += reference.Term{Amount: row[cost]}.Micros()
	}
	if diff := cmp.Diff(want, got); diff != "" {
		f.t.Errorf("%s: -statements, +export:\n%s", month, diff)
	}
}
