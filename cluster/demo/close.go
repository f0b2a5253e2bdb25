package demo

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// closeJob is the CostJob in manifests/month-close.yaml.
const closeJob = "month-close"

// closeMonth charges the rest of the month, closes it and checks the statements.
func (d *demo) closeMonth(ctx context.Context) error {
	hour := d.month.Add(closeHour)
	d.printf("One run of each collector catches up on the rest of the month:")
	if err := d.collectAndCharge(ctx, hour); err != nil {
		return err
	}
	charges, err := d.checkAll(ctx, d.ended)
	if err != nil {
		return err
	}
	if err := d.importCloudBill(ctx, d.month, d.nextMonth()); err != nil {
		return err
	}
	if err := d.adjust(ctx); err != nil {
		return err
	}
	if err := d.runMonthClose(ctx, hour); err != nil {
		return err
	}
	if err := d.checkStatements(ctx, charges); err != nil {
		return err
	}
	return d.checkPlatformCosts(ctx)
}

func (d *demo) nextMonth() time.Time { return d.month.AddDate(0, 1, 0) }

// adjust books a credit and a one-time fee for the other tenants.
func (d *demo) adjust(ctx context.Context) error {
	if !d.keep || !d.hasPlugin() {
		return nil
	}
	book := func(args ...string) error {
		return d.finops(ctx, append([]string{"adjust", "--database", "--period=last-month", "--currency=EUR"}, args...)...)
	}
	err := book("--id=incident-2041", "--reason=Service credit for the outage on 20 January", "--subscription=atlas/business", "--kind=credit", "--amount=-75.00")
	if err != nil {
		return err
	}
	return book("--id=kivi-setup", "--reason=Onboarding workshop", "--account=kivi", "--kind=fee", "--amount=200.00")
}

func (d *demo) runMonthClose(ctx context.Context, hour time.Time) error {
	if err := d.apply(ctx, "month-close.yaml"); err != nil {
		return err
	}
	if err := d.kubectl(ctx, "wait --for=condition=Ready costjobs/"+closeJob+" -n "+platformNamespace+" --timeout=180s"); err != nil {
		return err
	}
	if _, err := d.Product.RunCostJob(ctx, platformNamespace, closeJob, hour); err != nil {
		return err
	}
	d.blank()
	d.printf("%s  %s: done", hour.Format("Jan 2 15:04"), closeJob)
	return d.kubectl(ctx, "get costjobs/"+closeJob+" -n "+platformNamespace+" "+conditions)
}

// checkStatements checks that every tenant has a statement, and that the quickstart's
// has the rounded sum of its expected charges.
func (d *demo) checkStatements(ctx context.Context, charges map[key]int64) error {
	var statements []struct {
		Number, Account string
		Micros          int64
	}
	if err := d.Psql.Rows(ctx, &statements, "SELECT number, account, total_micros AS micros FROM statements ORDER BY account <> '"+tenant+"'"); err != nil {
		return err
	}
	tenants := 1
	if d.keep {
		tenants += len(customers)
	}
	if len(statements) != tenants {
		return fmt.Errorf("the close issued %d statements, want %d; see the log of %s", len(statements), tenants, closeJob)
	}
	got := statements[0]
	want := expectedTotal(charges, d.month)
	if got.Account != tenant || got.Micros != want {
		return fmt.Errorf("statement %s bills %q %d micros, want %q and %d", got.Number, got.Account, got.Micros, tenant, want)
	}
	d.summarizef("A MonthClose CostJob closed %s. Statement %s has the expected total.", d.month.Format("January 2006"), got.Number)
	return nil
}

// checkPlatformCosts checks that the statements recover the fixed SharedCost and the tenants' cloud costs exactly.
func (d *demo) checkPlatformCosts(ctx context.Context) error {
	if !d.keep {
		return nil
	}
	const sql = `SELECT coalesce(sum(exact_micros) FILTER (WHERE kind = 'shared' AND term_id = 'platform-team'), 0) AS shared,
		coalesce(sum(exact_micros) FILTER (WHERE kind = 'cloud'), 0) AS cloud FROM statement_lines`
	type sums struct{ Shared, Cloud int64 }
	var got []sums
	if err := d.Psql.Rows(ctx, &got, sql); err != nil {
		return err
	}
	want := sums{Shared: 900_000_000} // The amount in manifests/shared-costs.yaml.
	if d.hasCloudBill() {
		want.Cloud = expectedCloudCosts()
	}
	if !slices.Equal(got, []sums{want}) {
		return fmt.Errorf("the statements have %+v micros of shared and cloud costs, want %+v", got, want)
	}
	d.summarizef("The statements recover %.2f EUR for the platform team and %.2f EUR of cloud costs, to the micro.", float64(want.Shared)/1e6, float64(want.Cloud)/1e6)
	return nil
}

// expectedTotal returns the sum of a month's charges in micros, rounded to a cent.
func expectedTotal(charges map[key]int64, month time.Time) int64 {
	const cent = 10_000
	var sum int64
	for k, micros := range charges {
		if k.Hour >= month.Unix() && k.Hour < month.AddDate(0, 1, 0).Unix() {
			sum += micros
		}
	}
	return (sum + cent/2) / cent * cent
}
