package chargerun_test

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/retention"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

// closeNext closes the first open month, complete or not, and checks the result.
func (p *play) closeNext() {
	p.Helper()
	month := bill.MonthOf(p.open)
	// Idle cost is billed only if it arrives before the close after its month's.
	p.collectIdle(func(hour time.Time) bool { return hour.Before(month.Start()) && !p.dice.oneIn(4) })
	p.idlePending = slices.DeleteFunc(p.idlePending, month.Start().After)

	q := statements.CloseRequest{Month: month, Now: p.now, Issuer: "Platform", Allow: []string{statements.ReasonHoursMissing, statements.ReasonMixedCurrencies}}
	complete := !slices.ContainsFunc(p.subs, func(s *playedSubscription) bool {
		return s.Activated.Before(month.End()) && (s.Final().Before(month.End()) && !p.ended(s) || s.missing())
	})
	var estimate map[string]int64
	if complete {
		p.note("complete month", month)
		estimate = p.bill(month, store.Scope{})
	} else {
		p.note("incomplete month", month)
		q.Allow = append(q.Allow, statements.ReasonChargesNotFinal)
	}
	closed, err := statements.Close(p.Context(), p.store, q)
	p.must(err)
	p.open, p.statements = month.End(), append(p.statements, closed.Statements...)

	p.checkStatements()
	if complete {
		wantAmounts(p, "the bill before the close", p.stated(month, ""), estimate)
		for _, n := range p.namespaces {
			// Without the controller, the evidence of a restore waits for a charge run.
			if slices.ContainsFunc(p.subs, func(s *playedSubscription) bool { return s.Account == n.account && !s.recorded }) {
				continue
			}
			wantAmounts(p, "the bill of "+n.name, p.stated(month, n.account), p.bill(month, store.Scope{Namespaces: []string{n.name}, NamespaceUIDs: []string{n.uid}}))
		}
	}
	p.checkAudit(month)
	p.checkExport(month.Start())
}

// ended reports whether all charges of s are final.
func (p *play) ended(s *playedSubscription) bool {
	end := endOf(reference.Subscription{Fee: s.Offering.Fee, Activated: s.Activated, Deactivated: s.Deactivated})
	return !end.IsZero() && !s.Final().Before(end)
}

// retain may apply the shortest retention period.
func (p *play) retain() {
	p.Helper()
	if p.mode != randomReratings || p.dice.oneIn(3) {
		return
	}
	settings := retention.Settings{ClusterID: p.store.ClusterID, AllocationDays: 31, ChargeDays: pick(p.dice, []int{0, 31})}
	p.must(retention.Run(p.Context(), settings, p.allCharged, clocktesting.NewFakePassiveClock(p.now), logr.Discard(), p.db.Pool))
	if p.dropped("provider_allocations", firstMonth) {
		p.note("allocations dropped")
	}
	if p.dropped("subscription_charges", firstMonth) {
		p.note("charges dropped")
	}
	p.idlePending = slices.DeleteFunc(p.idlePending, func(hour time.Time) bool { return p.dropped("subscription_charges", hour) })
}

// dropped reports whether a month that is old enough for retention has no partition.
func (p *play) dropped(table string, month time.Time) bool {
	return !p.now.Before(bill.MonthOf(month).End().AddDate(0, 0, 31)) &&
		len(p.queryStrings("SELECT relname::text FROM pg_class WHERE relname = $1", table+month.Format("_2006_01"))) == 0
}

// wantAmounts ends the test unless the non-zero amounts are equal.
func wantAmounts[K comparable](p *play, what string, want, got map[K]int64) {
	p.Helper()
	keys := maps.Clone(want)
	maps.Copy(keys, got)
	var lines []string
	for key := range keys {
		if want[key] != got[key] {
			lines = append(lines, fmt.Sprintf("%v: got %d, want %d", key, got[key], want[key]))
		}
	}
	if slices.Sort(lines); len(lines) > 0 {
		p.Fatalf("%s, in micros:\n%s", what, strings.Join(lines, "\n"))
	}
}

// checkStatements compares all statements so far with what the closed months owe. An item
// names its account, so a line on the statement of another owner of the namespace differs.
func (p *play) checkStatements() {
	p.Helper()
	got, want, issued := map[reference.Item]int64{}, map[reference.Item]int64{}, map[string]bool{}
	for _, s := range p.statements {
		key := fmt.Sprint(s.Period, s.Account, s.Currency)
		if issued[key] {
			p.Fatalf("two statements for %s", key)
		}
		issued[key] = true
		for _, l := range s.Lines {
			got[reference.Item{
				Account: string(s.NamespaceUID), UID: l.UID, Month: l.Period.String(), Meter: string(l.Meter), Currency: s.Currency, Idle: l.Kind == bill.KindIdle,
			}] += int64(l.Exact)
			if l.Kind == bill.KindCharge && l.Period != s.Period && s.Period == bill.MonthOf(p.open.Add(-time.Hour)) {
				p.counts["late charges"]++
			}
		}
	}
	var shares []reference.Share
	for month := firstMonth; month.Before(p.open); month = month.AddDate(0, 1, 0) {
		owed := p.history.Owed(month)
		maps.Copy(want, owed.Amounts)
		shares = append(shares, owed.Shares...)
	}
	p.checkShares(shares, got)
	wantAmounts(p, "the statements", want, got)
}

// checkShares checks two limits that hold whatever the formula. A statement has only a month's
// sum, so the hourly one is checked on the reference's shares, which must add up to that sum.
func (p *play) checkShares(shares []reference.Share, billed map[reference.Item]int64) {
	p.Helper()
	type hourly struct {
		hour  time.Time
		meter string
	}
	limits, parts, hours := map[reference.Item]*big.Rat{}, map[hourly]*big.Rat{}, map[string][]time.Time{}
	for _, s := range shares {
		hours[s.UID] = append(hours[s.UID], s.Hour)
		if s.Micros == 0 {
			continue
		}
		key := hourly{s.Hour, s.Meter}
		limits[s.Item] = new(big.Rat).Add(cmp.Or(limits[s.Item], new(big.Rat)), s.Cost)
		parts[key] = new(big.Rat).Add(cmp.Or(parts[key], new(big.Rat)), new(big.Rat).Quo(big.NewRat(s.Micros, 1), s.Cost))
		if parts[key].Cmp(big.NewRat(1, 1)) > 0 {
			p.Fatalf("the shares of %v are %s times its idle cost", key, parts[key].FloatString(6))
		}
	}
	for item, micros := range billed {
		if limit := cmp.Or(limits[item], new(big.Rat)); item.Idle && big.NewRat(micros, 1).Cmp(limit) > 0 {
			p.Errorf("%v: got %d, but the hours in which it had usage had an idle cost of %s", item, micros, limit.FloatString(0))
		}
	}
	for _, s := range p.subs {
		for _, m := range s.Offering.Meters {
			if slices.ContainsFunc(shares, func(x reference.Share) bool { return x.UID == s.UID && x.Meter == m.Name && x.Micros > 0 }) {
				p.counts["share by "+cmp.Or(m.Basis, "Usage")]++
			}
		}
		for start, h := range p.history.Hours {
			if h.Idle != nil && len(hours[s.UID]) > 1 && !slices.Contains(hours[s.UID], start) &&
				start.After(slices.MinFunc(hours[s.UID], time.Time.Compare)) && start.Before(slices.MaxFunc(hours[s.UID], time.Time.Compare)) {
				p.counts["idle hour without usage"]++
			}
		}
	}
}

// checkRerating compares what a re-rating booked with the change of the month's charges. Its
// idle shares may include other changes, so they are compared at the next close.
func (p *play) checkRerating(result statements.BookingResult, before, after map[reference.Item]int64, closed bool) {
	p.Helper()
	want, got := map[string]int64{}, map[string]int64{}
	for sign, amounts := range map[int64]map[reference.Item]int64{-1: before, 1: after} {
		for item, micros := range amounts {
			if !item.Idle || closed && !result.Created {
				want[fmt.Sprintf("%s %s %s idle=%t", item.UID, item.Meter, item.Currency, item.Idle)] += sign * micros
			}
		}
	}
	for _, a := range result.Adjustments {
		if a.Kind == bill.KindRerate {
			got[fmt.Sprintf("%s %s %s idle=false", a.UID, a.Meter, a.Currency)] += int64(a.Amount)
		}
	}
	wantAmounts(p, "the re-rating", want, got)
}

// bill returns a month's bill by Subscription and currency.
func (p *play) bill(month bill.Month, scope store.Scope) map[string]int64 {
	p.Helper()
	amounts := map[string]int64{}
	p.must(p.store.Read(p.Context(), scope, func(s *store.Snapshot) error {
		b, err := report.ReadBill(p.Context(), s, report.Query{Period: month.Period()})
		for _, item := range b.Items {
			for currency, micros := range item.Own {
				amounts[item.UID+" "+currency] += int64(micros)
			}
		}
		return err
	}))
	return amounts
}

// stated is bill for the statements of one account or, without one, of all. It omits late
// charges and the idle shares that follow from them, which a bill shows in their own month.
func (p *play) stated(month bill.Month, account string) map[string]int64 {
	amounts := map[string]int64{}
	for _, s := range p.statements {
		if s.Period != month || account != "" && account != string(s.NamespaceUID) {
			continue
		}
		for _, l := range s.Lines {
			if l.Kind != bill.KindCharge || l.Period == s.Period {
				amounts[l.UID+" "+s.Currency] += int64(l.Exact) - p.latePart(s, l)
			}
		}
	}
	p.subtractCancelled(amounts, month, account)
	return amounts
}

// subtractCancelled subtracts the late parts of the idle shares whose rest cancels them out. A
// statement has no line for those.
func (p *play) subtractCancelled(amounts map[string]int64, month bill.Month, account string) {
	p.Helper()
	type share struct {
		UID, Currency string
		Late          int64
	}
	const sql = `SELECT subscription_uid::text AS uid, currency, late_micros AS late FROM adjustments
		WHERE billing_period = $1 AND amount_micros = 0 AND late_micros IS NOT NULL`
	shares, err := postgres.All[share](p.Context(), p.db.Pool, postgres.NewQuery("", sql, month.Start()))
	p.must(err)
	for _, c := range shares {
		if account == "" || slices.ContainsFunc(p.subs, func(s *playedSubscription) bool { return s.UID == c.UID && s.Account == account }) {
			amounts[c.UID+" "+c.Currency] -= c.Late
		}
	}
}

// latePart returns how much of an idle share follows from late charges. It is zero unless the
// same close billed late charges of the share's month.
func (p *play) latePart(s statement.Statement, share statement.Line) int64 {
	p.Helper()
	isLate := func(l statement.Line) bool { return l.Kind == bill.KindCharge && l.Period == share.Period }
	hasLate := func(other statement.Statement) bool {
		return other.Period == s.Period && slices.ContainsFunc(other.Lines, isLate)
	}
	if share.Kind != bill.KindIdle || share.Period == s.Period || !slices.ContainsFunc(p.statements, hasLate) {
		return 0
	}
	return int64(p.storedLatePart(s, share))
}

// checkAudit runs verify on all statements, and on a month's charges. It would report those
// as differences once their allocations are dropped.
func (p *play) checkAudit(month bill.Month) {
	p.Helper()
	var out strings.Builder
	settings := audit.Settings{Database: postgres.Config{DSN: p.db.DSN}, ClusterID: p.store.ClusterID, Aggregation: aggregation}
	var charges audit.Result
	if !p.dropped("provider_allocations", month.Start()) {
		var err error
		charges, err = audit.Verify(p.Context(), settings, audit.Request{From: month.Start(), To: month.End()}, &out)
		p.must(err)
	}
	issued, err := statements.Verify(p.Context(), p.store, audit.Request{})
	p.must(err)
	if charges.Differences > 0 || len(issued.Differences) > 0 || issued.Statements != len(p.statements) {
		p.Fatalf("verify checked %d of %d statements:\n%s%s", issued.Statements, len(p.statements), &out, strings.Join(issued.Differences, "\n"))
	}
}

func (p *play) checkExport(start time.Time) {
	p.Helper()
	month, want, got := bill.MonthOf(start), map[string]int64{}, map[string]int64{}
	needed := map[time.Time]bool{start: true} // The months whose charges the export reads.
	for _, s := range p.statements {
		if s.Period == month {
			want[fmt.Sprintf("%s synthetic/%s/%s %s", s.Number, s.Namespace, s.NamespaceUID, s.Currency)] = int64(s.Rounded)
			for _, l := range s.Lines {
				if l.Kind == bill.KindCharge {
					needed[l.Period.Start()] = true
				}
			}
		}
	}
	var file bytes.Buffer
	err := p.store.Read(p.Context(), store.Scope{}, func(s *store.Snapshot) error {
		_, err := export.Write(p.Context(), s, export.Request{Month: month, Format: export.CSV, Granularity: focus.Day, Version: focus.V14}, &file)
		return err
	})
	if refusal, ok := errors.AsType[*bill.RefusalError](err); ok && refusal.Blockers[0].Reason == bill.ReasonDataDropped &&
		slices.ContainsFunc(slices.Collect(maps.Keys(needed)), func(month time.Time) bool { return p.dropped("subscription_charges", month) }) {
		return
	}
	p.must(err)
	rows, err := csv.NewReader(&file).ReadAll()
	p.must(err)
	for _, row := range rows[1:] {
		column := func(name string) string { return row[slices.Index(rows[0], name)] }
		cost, ok := new(big.Rat).SetString(column("BilledCost") + "e6")
		if !ok || !cost.IsInt() {
			p.Fatalf("BilledCost %q is no number of micros", column("BilledCost"))
		}
		got[column("InvoiceId")+" "+column("BillingAccountId")+" "+column("BillingCurrency")] += cost.Num().Int64()
	}
	wantAmounts(p, "the export of "+month.String(), want, got)
}

// wantTotalsOf compares what each account paid in all, before rounding. OpenCost's idle cost is
// rounded at the mistyped rate, so the totals may differ by a tenth of a cent.
func (p *play) wantTotalsOf(right *play) {
	p.Helper()
	differences := map[string]int64{}
	for sign, issued := range map[int64][]statement.Statement{1: p.statements, -1: right.statements} {
		for _, s := range issued {
			differences[fmt.Sprint(s.Account, s.Currency)] += sign * int64(s.Exact)
		}
	}
	maps.DeleteFunc(differences, func(_ string, micros int64) bool { return max(micros, -micros) < 1000 })
	wantAmounts(p, "the totals after re-rating, minus those at the right prices", map[string]int64{}, differences)
}
