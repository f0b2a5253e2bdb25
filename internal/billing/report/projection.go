package report

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/forecast"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

//go:embed sql/forecast_terms.sql
var forecastTermsSQL string

const sampledChargesSQL = `
 WHERE c.cluster_id = @cluster_id AND c.subscription_uid = sample.uid AND c.window_start >= sample.first AND c.window_start < sample.until
   AND c.charge_source <> 'subscription'`

// sampleSumsSQL sums each Subscription's usage charges over its own range of hours. Only
// a sum without a currency is read again, to split it by PriceBook.
var sampleSumsSQL = `
SELECT sample.position - 1, whole.meter, coalesce(whole.currency, split.currency), coalesce(split.amount, whole.amount)::bigint
  FROM unnest(@uids::uuid[], @from::timestamptz[], @to::timestamptz[]) WITH ORDINALITY AS sample (uid, first, until, position)
 CROSS JOIN LATERAL (SELECT c.charge_source AS meter, nullif(c.currency, 'XXX')::text AS currency, sum(c.amount_micros) AS amount
                       FROM subscription_charges AS c` + sampledChargesSQL + `
                      GROUP BY 1, 2) AS whole
  LEFT JOIN LATERAL (SELECT coalesce(part.currency, 'XXX') AS currency, sum(part.amount_micros) AS amount
                       FROM subscription_charges AS c CROSS JOIN LATERAL (` + ChargePartsSQL + `) AS part` + sampledChargesSQL + `
                        AND whole.currency IS NULL AND c.charge_source = whole.meter AND nullif(c.currency, 'XXX') IS NULL
                      GROUP BY 1) AS split ON true`

// A chargeable is an activated Subscription that has not been released.
type chargeable struct {
	forecast.Subscription

	budget     *bill.Budget
	sharesIdle bool
	err        error // Set if its fee is invalid.
}

// recordedFee is an Offering's subscriptionFee as stored in its spec.
type recordedFee struct {
	TickAlignment tick.Alignment `json:"tickAlignment"`
	Period        string         `json:"period"`
	PriceMicros   money.Micros   `json:"priceMicros"`
}

// project returns the expected entries of the hours that are not final.
func (c chargeable) project(month bill.Period, byDay bool) ([]bill.Entry, error) {
	entries, err := c.Project(month, byDay)
	if err = cmp.Or(c.err, err); err != nil {
		return nil, fmt.Errorf("cannot forecast Subscription %s/%s: %w", c.Version.Namespace, c.Version.Name, err)
	}
	return entries, nil
}

// chargeables returns the selected Subscriptions that can still be charged, with their
// recent usage.
func (r *entryReader) chargeables(ctx context.Context) ([]chargeable, error) {
	args := pgx.NamedArgs{"cluster_id": r.snapshot.ClusterID, "uids": r.uids}
	all, err := collect(ctx, r.snapshot, "the terms of the Subscriptions", forecastTermsSQL, args, r.scanChargeable)
	if err != nil {
		return nil, err
	}
	return all, r.readSamples(ctx, all)
}

func (r *entryReader) scanChargeable(row pgx.CollectableRow) (c chargeable, err error) {
	var (
		version               int64
		deactivated, finalEnd *time.Time
		fee                   *recordedFee
		budget                *struct {
			AmountMicros int64  `json:"amountMicros"`
			Currency     string `json:"currency"`
		}
	)
	if err := row.Scan(&version, &c.Active.ActivatedAt, &deactivated, &finalEnd, &fee, &c.FeeCurrency, &budget, &c.sharesIdle); err != nil {
		return c, err
	}
	c.Version = r.versions[version]
	c.Active.DeactivatedAt, c.FinalEnd = *cmp.Or(deactivated, &time.Time{}), *cmp.Or(finalEnd, &time.Time{})
	if budget != nil {
		c.budget = &bill.Budget{Amount: bill.Micros(budget.AmountMicros), Currency: budget.Currency}
	}
	if fee != nil {
		var terms tick.Terms
		if terms, c.err = tick.ParseTerms(fee.TickAlignment, fee.Period, fee.PriceMicros, 0); c.err == nil {
			c.Fee = &terms
		}
	}
	return c, nil
}

// readSamples sets the usage of each Subscription that has enough final hours.
func (r *entryReader) readSamples(ctx context.Context, all []chargeable) error {
	var (
		sampled  []*chargeable
		uids     []string
		from, to []time.Time
	)
	for i := range all {
		if sample, sufficient := all[i].Sample(); sufficient {
			all[i].Usage = map[forecast.Source]bill.Micros{}
			sampled, uids, from, to = append(sampled, &all[i]), append(uids, all[i].Version.UID), append(from, sample.From), append(to, sample.To)
		}
	}
	var (
		index, amount int64
		source        forecast.Source
	)
	args := pgx.NamedArgs{"cluster_id": r.snapshot.ClusterID, "uids": uids, "from": from, "to": to}
	rows, _ := r.snapshot.Tx.Query(ctx, sampleSumsSQL, args) // ForEachRow returns the error.
	_, err := pgx.ForEachRow(rows, []any{&index, &source.Meter, &source.Currency, &amount}, func() error {
		sum, err := money.Sum(money.Micros(sampled[index].Usage[source]), money.Micros(amount))
		sampled[index].Usage[source] = bill.Micros(sum)
		return err
	})
	if err != nil {
		return fmt.Errorf("cannot add up the recent usage: %w", err)
	}
	return nil
}
