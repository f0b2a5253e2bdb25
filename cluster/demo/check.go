package demo

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"time"
)

// exampleHour selects the hour whose calculation is printed, counted from the
// demo's first hour.
const exampleHour = 2 * time.Hour

// check prints the worked examples and verifies all charges of the demo's two
// Subscriptions, parent and child. Amounts are in micros, millionths of the
// currency.
func (d *demo) check(ctx context.Context) error {
	s, err := d.subscription(ctx, child)
	if err != nil {
		return err
	}
	if err := d.showCalculation(ctx, s, d.first.Add(exampleHour)); err != nil {
		return err
	}
	if err := d.checkBatch(ctx, d.first.Add(exampleHour)); err != nil {
		return err
	}
	_, err = d.checkAll(ctx, s)
	return err
}

// showCalculation prints and verifies the CPU charge of one full hour.
func (d *demo) showCalculation(ctx context.Context, s subscription, hour time.Time) error {
	terms, err := d.offering(ctx, s)
	if err != nil {
		return err
	}
	book, err := d.priceBook(ctx)
	if err != nil {
		return err
	}
	measured, err := d.allocations(ctx, hour)
	if err != nil {
		return err
	}
	at := slices.IndexFunc(terms.Spec.Pricing.ResourcePricing, func(m meter) bool { return m.Name == cpuMeter })
	if at < 0 {
		return fmt.Errorf("the Offering of %q has no cpuHour meter", child)
	}
	cpu := terms.Spec.Pricing.ResourcePricing[at]
	price, err := unitPrice(cpu, book)
	if err != nil {
		return err
	}
	d.printf("%s on %s, %s to %s. OpenCost measured for Deployment shop/web, in average cores:", cpuMeter, child,
		hour.Format("15:04"), hour.Add(time.Hour).Format("15:04"))
	used := new(big.Rat)
	for _, a := range measured {
		if s.selects(a) {
			d.printf("    %-36s %s", a.Properties.Pod+"/"+a.Properties.Container, a.CPUCoreUsageAverage)
			used.Add(used, amount(a.CPUCoreUsageAverage))
		}
	}
	exact := new(big.Rat).Mul(used, price)
	want := new(big.Int).Quo(exact.Num(), exact.Denom()).Int64()
	d.printf("    sum                                  %s core hours (all ran for the full hour)", exactDecimal(used))
	d.printf("    rate                                 %s %s; with the margin of %d/1000: %s micros",
		book.Spec.Rates[cpuMeter], book.Spec.Currency, *cpu.Margins.FactorMilli, exactDecimal(price))
	d.printf("    %s x %s = %s, rounded down: %d micros, %s %s", exactDecimal(used), exactDecimal(price), exactDecimal(exact), want, currency(want), book.Spec.Currency)

	stored, err := d.storedCharges(ctx)
	if err != nil {
		return err
	}
	got := stored[key{child, hour.Unix(), cpuMeter}]
	d.printf("    charged                              %d micros", got)
	if got != want {
		return fmt.Errorf("the charge of %s for cpuHour at %s is %d micros, want %d", child, hour.Format(time.RFC3339), got, want)
	}
	d.summarizef("At %s, %s used %s core hours at %s micros, and was charged %s %s.",
		hour.Format("15:04"), child, exactDecimal(used), exactDecimal(price), currency(got), book.Spec.Currency)
	return nil
}

// exactDecimal formats r without rounding, as a fraction if necessary.
func exactDecimal(r *big.Rat) string {
	for digits := range 30 {
		if text := r.FloatString(digits); isExactly(text, r) {
			return text
		}
	}
	return r.RatString()
}

func isExactly(text string, r *big.Rat) bool {
	value, ok := new(big.Rat).SetString(text)
	return ok && value.Cmp(r) == 0
}

// A key identifies a charge row. Source is "subscription" for the recurring fee,
// or the name of a meter: a priced resource, such as cpuHour.
type key struct {
	Subscription string
	Hour         int64 // Unix seconds.
	Source       string
}

// storedCharges returns the non-zero charges of the quickstart's tenant, in micros.
func (d *demo) storedCharges(ctx context.Context) (map[key]int64, error) {
	var rows []struct {
		Name, Source string
		Hour, Micros int64
	}
	err := d.Psql.Rows(ctx, &rows, `
SELECT s.name, c.charge_source AS source, extract(epoch FROM c.window_start)::bigint AS hour, c.amount_micros AS micros
  FROM subscription_charges c
  JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
 WHERE c.amount_micros <> 0 AND s.namespace = '`+tenant+`'`)
	stored := make(map[key]int64, len(rows))
	for _, r := range rows {
		stored[key{r.Name, r.Hour, r.Source}] = r.Micros
	}
	return stored, err
}

// checkAll compares every stored charge with the independent calculation. The
// child is a parameter because it may already be deleted. It returns the expected charges.
func (d *demo) checkAll(ctx context.Context, ofChild subscription) (map[key]int64, error) {
	ofParent, err := d.subscription(ctx, parent)
	if err != nil {
		return nil, err
	}
	last := d.Product.Now().Truncate(time.Hour)
	want := map[key]int64{}
	for _, s := range []subscription{ofParent, ofChild} {
		bill, err := d.expectedBill(ctx, s, last)
		if err != nil {
			return nil, err
		}
		for _, c := range bill {
			want[key{c.Subscription, c.Hour.Unix(), c.Source}] = c.Micros
		}
	}
	stored, err := d.storedCharges(ctx)
	if err != nil {
		return nil, err
	}
	if err := differences(want, stored); err != nil {
		return nil, fmt.Errorf("stored charges differ from the expected ones: %w", err)
	}
	d.blank()
	d.summarizef("All %d charges of %s were recalculated from OpenCost's responses: they agree to the micro.", len(stored), tenant)
	return want, nil
}

// differences returns an error for each charge that is wrong, missing or
// unexpected.
func differences(want, got map[key]int64) error {
	var found []error
	for _, k := range slices.Collect(maps.Keys(want)) {
		if want[k] != got[k] {
			found = append(found, fmt.Errorf("%s %s at %s: stored %d micros, computed %d",
				k.Subscription, k.Source, time.Unix(k.Hour, 0).UTC().Format(time.RFC3339), got[k], want[k]))
		}
	}
	for k, micros := range got {
		if _, ok := want[k]; !ok {
			found = append(found, fmt.Errorf("%s %s at %s: stored %d micros, computed none",
				k.Subscription, k.Source, time.Unix(k.Hour, 0).UTC().Format(time.RFC3339), micros))
		}
	}
	return errors.Join(found...)
}
