package statements

import (
	"context"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// Plain holds what the drafts of a [month.Plain] need, as values.
type Plain struct {
	Period bill.Period

	// These are the results of [month.Plain.Settle].
	Loader  *month.Loader
	Settled settlement.Result

	Charges     []store.ChargeSum // With prices and quantities.
	Versions    map[int64]*bill.Version
	Calculators map[string]charge.Calculator // By Subscription uid.
	Meters      meter.History

	// PerMonth reports whether the rate of a source is per month in an hour.
	PerMonth func(source meter.Name, hour time.Time) bool
}

// Drafts returns the statements of each month of the period, without numbers, and what a close
// would report about their accounts.
func (p Plain) Drafts(ctx context.Context) (all []statement.Statement, problems []bill.Blocker, _ error) {
	names := directory{versions: p.Versions, namespaceUIDs: map[string]statement.Optional{}, loader: p.Loader}
	for _, v := range p.Versions {
		names.namespaceUIDs[v.UID] = statement.Optional(v.Namespace) // No name is reused.
	}
	prices := p.priceList()
	drawn := contract.Balances{}
	for _, part := range p.Period.Split(false) {
		d := &draft{CloseRequest: CloseRequest{Month: part.Month()}, directory: names}
		if err := d.buildStatements(ctx, p.settledIn(d.Month)); err != nil {
			return nil, nil, err
		}
		if err := d.setDetails(prices, meterLabels{history: p.Meters}, drawn); err != nil {
			return nil, nil, err
		}
		for i := range d.statements {
			s := &d.statements[i]
			s.NamespaceUID = ""
			s.Preview = &statement.Preview{Period: part}
			s.Describe()
		}
		if err := d.checkSettledPlatform(d.contracted.results); err != nil {
			return nil, nil, err
		}
		d.checkAccounts()
		d.checkCreditCurrencies()
		all = append(all, d.statements...)
		problems = slices.Concat(problems, d.blockers, d.warnings)
	}
	return all, problems, nil
}

func (p Plain) settledIn(m bill.Month) settlement.Result {
	return settlement.Result{
		Lines:     slices.DeleteFunc(slices.Clone(p.Settled.Lines), func(l settlement.Line) bool { return l.Period != m }),
		Contracts: slices.DeleteFunc(slices.Clone(p.Settled.Contracts), func(c settlement.ContractResult) bool { return c.Record.Period.Month() != m }),
	}
}

func (p Plain) priceList() priceList {
	list := newPriceList(p.Charges, "")
	list.perMonth = map[chargeHour]bool{}
	for key, prices := range list.prices {
		for i := range prices {
			list.perMonth[chargeHour{key.uid, key.source, prices[i].From.Unix()}] = p.PerMonth(key.source, prices[i].From)
		}
	}
	list.fees = map[string]fee{}
	for uid, c := range p.Calculators {
		if terms, _, charged := c.Fee(); charged {
			list.fees[uid] = fee{terms, c.Active()}
		}
	}
	return list
}
