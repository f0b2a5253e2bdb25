package statements

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// ReasonUsageDoubtful is a warning: usage of a custom meter may be missing, but no more than 1%
// of an account's month.
const ReasonUsageDoubtful = "UsageDoubtful"

// ReasonUsageUncounted is a warning: the counters of a custom meter have increases that their
// samples do not prove, and that are not billed.
const ReasonUsageUncounted = "UsageUncounted"

// ReasonExporterDown is a warning: exporters of a custom meter were not scraped, so workloads that
// ran only meanwhile may be unknown.
const ReasonExporterDown = "ExporterDown"

// A payee identifies a statement.
type payee struct {
	statement.Account

	currency string
}

// A stakeKey is the usage of one namespace and meter on one statement.
type stakeKey struct {
	payee

	meter     meter.Name
	namespace string
	excess    bool // The usage may have been billed without being real.
}

func (k stakeKey) compare(o stakeKey) int {
	return cmp.Or(cmp.Compare(k.meter, o.meter), cmp.Compare(k.namespace, o.namespace), cmp.Compare(k.Addressee(), o.Addressee()),
		cmp.Compare(k.currency, o.currency), cmp.Compare(k.AccountUID, o.AccountUID), cmp.Compare(k.NamespaceUID, o.NamespaceUID),
		cmp.Compare(k.remedy(), o.remedy()))
}

func (k stakeKey) problem(amount string) string {
	if k.excess {
		return fmt.Sprintf("Meter %s may have billed namespace %.63q %s too much", k.meter, k.namespace, amount)
	}
	return fmt.Sprintf("Meter %s may lack usage of namespace %.63q worth %s", k.meter, k.namespace, amount)
}

func (k stakeKey) remedy() string {
	if k.excess {
		return "credit the excess with adjust"
	}
	return "book what is missing with adjust"
}

type stakeSum struct {
	charge.Stake

	hours   []time.Time
	causes  []string
	example string // The detail of the first doubt.
}

func (s *stakeSum) add(d *postgres.PricedDoubt, stake charge.Stake) {
	s.Stake = s.Plus(stake)
	s.example = cmp.Or(s.example, d.Detail)
	if len(s.hours) == 0 || !s.hours[len(s.hours)-1].Equal(d.Hour) {
		s.hours = append(s.hours, d.Hour)
	}
	if !slices.Contains(s.causes, string(d.Cause)) {
		s.causes = append(s.causes, string(d.Cause))
	}
}

// checkStakes reports the doubts about custom meters. Those of an account block the close if their
// sum may exceed 1% of its charges.
func (d *draft) checkStakes(ctx context.Context, snap *store.Snapshot) error {
	sums, err := d.sumStakes(ctx, snap)
	if err != nil {
		return err
	}
	totals := map[payee]charge.Stake{}
	for key, sum := range sums {
		totals[key.payee] = totals[key.payee].Plus(sum.Stake)
	}
	charged := d.chargedByPayee()
	for _, key := range slices.SortedFunc(maps.Keys(sums), stakeKey.compare) {
		sum := sums[key]
		total := totals[key.payee]
		subject := fmt.Sprintf("%s: %s", key.meter, cmp.Or(key.namespace, key.Addressee()))
		message := fmt.Sprintf("%s in %s. In all, %s is at stake for %s, whose charges are %s %s. Cause: %s (%.600s).",
			key.problem(describeStake(sum.Stake, key.currency)), collection.DescribeHours(sum.hours), describeStake(total, key.currency),
			key.Addressee(), charged[key.payee].Decimal(), key.currency, strings.Join(sum.causes, ", "), sum.example)
		if total.Material(int64(charged[key.payee])) {
			d.blockf(ReasonHoursMissing, subject, "%s That may exceed 1%%; %s.", message, key.remedy())
			continue
		}
		d.warnings = append(d.warnings, bill.Blocker{Reason: ReasonUsageDoubtful, Subject: subject, Message: message})
	}
	return d.checkOutages(ctx, snap)
}

// checkOutages only warns, because nothing shows whether such workloads existed, or whose they were.
func (d *draft) checkOutages(ctx context.Context, snap *store.Snapshot) error {
	doubts, err := postgres.PricedDoubts(ctx, snap.Tx, snap.ClusterID, postgres.Hours{First: d.Month.Start(), End: d.Month.End()})
	if err != nil {
		return err
	}
	sums := map[meter.Name]*stakeSum{}
	for i := range doubts {
		doubt := &doubts[i]
		if doubt.AllNamespaces || doubt.Cause != series.ExporterDown && doubt.Cause != series.UntracedOutage {
			continue
		}
		if sums[doubt.Meter] == nil {
			sums[doubt.Meter] = &stakeSum{}
		}
		sums[doubt.Meter].add(doubt, charge.Stake{})
	}
	for _, name := range slices.Sorted(maps.Keys(sums)) {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonExporterDown, Subject: string(name),
			Message: fmt.Sprintf("Exporters of meter %s were not scraped for part of %s. Workloads that ran only meanwhile are not billed, and their namespaces may be unknown (%.600s).",
				name, collection.DescribeHours(sums[name].hours), sums[name].example),
		})
	}
	return nil
}

func (d *draft) sumStakes(ctx context.Context, snap *store.Snapshot) (map[stakeKey]*stakeSum, error) {
	sums := map[stakeKey]*stakeSum{}
	return sums, unbilled.EachStake(ctx, snap, d.Month.Period(), d.Now, func(doubt *postgres.PricedDoubt, stakes []unbilled.Stake) error {
		lines := make([]settlement.Line, len(stakes))
		for i, s := range stakes {
			lines[i].UID = s.UID
			lines[i].VersionID = s.VersionID
			lines[i].Period = d.Month
			lines[i].Kind = bill.KindCharge
		}
		entries, err := d.entries(ctx, lines, d.Month)
		if err != nil {
			return err
		}
		// The Subscriptions of an account divide a namespace's usage, so it counts once.
		largest := map[stakeKey]charge.Stake{}
		for i, s := range stakes {
			key := stakeKey{payee: payee{Account: entries[i].Account, currency: s.Currency}, meter: doubt.Meter, namespace: s.Namespace, excess: doubt.Cause == series.Overbilled}
			largest[key] = largest[key].Max(s.Stake)
		}
		for key, stake := range largest {
			if sums[key] == nil {
				sums[key] = &stakeSum{}
			}
			sums[key].add(doubt, stake)
		}
		return nil
	})
}

type uncountedUsage struct {
	Meter, Unit, Quantity string
	Hours                 int
	First                 time.Time
}

// checkUncounted only warns, because the quantity is an upper bound that can be a counter's whole value.
func (d *draft) checkUncounted(ctx context.Context, snap *store.Snapshot) error {
	all, err := query[uncountedUsage](ctx, snap, "uncounted usage", sqlFile("uncounted_usage"), pgx.NamedArgs{"first": d.Month.Start(), "end": d.Month.End()})
	if err != nil {
		return err
	}
	for _, u := range all {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonUsageUncounted, Subject: u.Meter,
			Message: fmt.Sprintf("Up to %s %s of meter %s are not billed, because the samples do not prove them (hours: %d, from %s). meter try names a series.",
				u.Quantity, u.Unit, u.Meter, u.Hours, u.First.UTC().Format(time.RFC3339)),
		})
	}
	return nil
}

// chargedByPayee returns the month's own charges. Like a stake, they precede discounts and credits.
func (d *draft) chargedByPayee() map[payee]bill.Micros {
	charged := map[payee]bill.Micros{}
	for i := range d.statements {
		s := &d.statements[i]
		for j := range s.Lines {
			if l := &s.Lines[j]; l.Kind == bill.KindCharge && l.Period == d.Month {
				charged[payee{Account: s.Account, currency: s.Currency}] += l.Exact
			}
		}
	}
	return charged
}

func describeStake(s charge.Stake, currency string) string {
	micros, err := money.Floor(s.Exact())
	if err != nil || s.Unbounded {
		return "an unknown amount"
	}
	return fmt.Sprintf("up to %s %s", bill.Micros(micros).Decimal(), currency)
}
