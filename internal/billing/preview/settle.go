package preview

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// settle applies the contracts to the sums, and returns the bill and the drafts.
func (r *run) settle(ctx context.Context) (Result, error) {
	charges := r.ledger.charges()
	contracts := month.Plain{Period: r.Period, Charges: store.Lines(charges, ""), Parties: r.parties(), Currency: r.catalog.book.Currency}
	var err error
	if contracts.Accounts, err = r.accounts(); err != nil {
		return Result{}, err
	}
	if contracts.Terms, err = r.monthlyTerms(); err != nil {
		return Result{}, err
	}
	r.addPlatform(&contracts)
	r.warnOfPartialMonths(contracts)
	p := r.describe(charges)
	if p.Loader, p.Settled, err = contracts.Settle(); err != nil {
		return Result{}, err
	}
	if err := r.warnOfCloudCosts(p.Settled.Contracts); err != nil {
		return Result{}, err
	}
	result := Result{PriceBook: r.catalog.book.Key.String(), ExamplePrices: r.catalog.example, Manifests: r.Manifests}
	if result.Bill, err = r.bill(ctx, p); err != nil {
		return Result{}, err
	}
	drafts, problems, err := p.Drafts(ctx)
	if err != nil {
		return Result{}, err
	}
	for _, problem := range problems {
		r.warnf("%s (%s): %s", problem.Subject, problem.Reason, problem.Message)
	}
	result.Statements = slices.DeleteFunc(drafts, func(s statement.Statement) bool { return !r.shows(s.Namespace) })
	for i := range result.Statements {
		result.Statements[i].ExamplePrices = r.catalog.example
	}
	result.Warnings = r.warnings
	return result, nil
}

func (r *run) parties() *contract.Parties {
	parties := &contract.Parties{}
	for _, p := range r.payers.active {
		v := p.version
		parties.Add(contract.PartyVersion{
			ID: p.id, UID: v.UID, Namespace: v.Namespace, Offering: v.Offering, OfferingUID: v.Offering, Labels: v.NamespaceLabels,
			ValidFrom: r.Period.From, ActivatedAt: p.Active().ActivatedAt, DeactivatedAt: p.Active().DeactivatedAt,
		})
	}
	return parties
}

func (r *run) accounts() (all []contract.History, _ error) {
	exists := func(name string) bool { return r.catalog.meters.Known(meter.Name(name)) }
	for i := range r.Manifests.Accounts {
		a := r.Manifests.Accounts[i]
		a.UID = types.UID(a.Name + "-account") // Its end sets the name of a PDF apart from a namespace's.
		a.CreationTimestamp = metav1.NewTime(r.Period.From)
		object, err := objects.StoredAccount(&a, 0)
		if err != nil {
			return nil, err
		}
		version, err := objects.NextVersion(object, r.Period.From)
		if err != nil {
			return nil, err
		}
		all = append(all, contract.History{version})
		m := r.Manifests
		for _, w := range slices.Concat(objects.AccountWarnings(&a, exists), objects.TermOfferingWarnings(&a, m.Offerings), objects.TermClassWarnings(&a, m.Meters, m.PriceBooks)) {
			r.warnf("BillingAccount %s: %s", a.Name, w)
		}
	}
	return all, nil
}

func (r *run) monthlyTerms() (*contract.Catalog, error) {
	terms := contract.NewCatalog()
	for key, o := range r.catalog.offerings {
		text, err := json.Marshal(o.Spec.Pricing)
		if err != nil {
			return nil, fmt.Errorf("cannot encode the pricing of Offering %q: %w", key, err)
		}
		var pricing contract.Pricing
		if err := json.Unmarshal(text, &pricing); err != nil {
			return nil, fmt.Errorf("cannot read the monthly terms of Offering %q: %w", key, err)
		}
		if err := terms.AddOffering(key.String(), pricing); err != nil {
			return nil, err
		}
	}
	return terms, nil
}

func (r *run) warnOfPartialMonths(p month.Plain) {
	hasTerms := func(h contract.History) bool { return h.Newest().HasTerms() }
	var kinds []string
	if !p.Terms.Empty() || slices.ContainsFunc(p.Accounts, hasTerms) {
		kinds = append(kinds, "allowances, tiers, discounts, minimums and credits")
	}
	if len(p.SharedCosts)+len(p.CloudBills) > 0 {
		kinds = append(kinds, "shared costs and cloud costs")
	}
	for _, terms := range kinds {
		r.warnOfPartialTerms(terms)
	}
}

func (r *run) warnOfPartialTerms(terms string) {
	for _, part := range r.Period.Split(false) {
		switch m := part.Month(); {
		case part.From.After(m.Start()):
			r.warnf("the %s of %s are left out, because the period lacks its first hour; preview a whole month, as with --period last-month", terms, m)
		case !part.IsMonth():
			r.warnf("the %s of %s apply in full, although the period has only a part of that month", terms, m)
		}
	}
}

// describe returns the input of the drafts, without the settlement.
func (r *run) describe(charges []store.ChargeSum) statements.Plain {
	p := statements.Plain{
		Period: r.Period, Charges: charges,
		Versions: map[int64]*bill.Version{}, Calculators: map[string]charge.Calculator{}, Meters: meter.History{},
		PerMonth: func(source meter.Name, h time.Time) bool {
			rate, _ := r.catalog.rate(source, h)
			return rate.PerMonth
		},
	}
	for _, each := range r.payers.active {
		p.Versions[each.id] = each.version
		p.Calculators[each.version.UID] = each.Calculator
	}
	for _, m := range r.catalog.meters {
		p.Meters.Add(m, 0, r.Period.From)
	}
	return p
}

// bill groups the charges and the lines of the contracts.
func (r *run) bill(ctx context.Context, p statements.Plain) (report.GroupedBill, error) {
	b := report.GroupedBill{Summary: report.Summary{Cluster: r.Name, From: r.Period.From, To: r.Period.To}, Items: bill.NewGrouping(r.By)}
	addressed := map[addressee]*bill.Version{}
	add := func(e bill.Entry) (err error) {
		// As in a bill, what follows from an account is not on the bill of a namespace.
		if len(r.Only) > 0 && (e.AccountUID != "" || !r.shows(e.Version.Namespace)) {
			return nil
		}
		if e.Version, err = r.address(ctx, p.Loader, e, addressed); err != nil {
			return err
		}
		return cmp.Or(b.Add(e, 0), b.Items.Add(e))
	}
	for key, amount := range r.ledger.entries {
		e := bill.Entry{Version: key.payer.version, Meter: string(key.source), Time: time.Unix(key.start, 0).UTC(), Currency: key.currency, Amount: bill.Micros(amount), Origin: key.origin}
		if err := add(e); err != nil {
			return report.GroupedBill{}, err
		}
	}
	for _, l := range p.Settled.Lines {
		if l.Kind == bill.KindCharge {
			continue
		}
		e := l.Entry(p.Versions[l.VersionID])
		e.Estimated = true
		e.Origin = e.AdjustmentOrigin()
		if err := add(e); err != nil {
			return report.GroupedBill{}, err
		}
	}
	return b, nil
}

type addressee struct {
	version *bill.Version // Nil for an account as a whole.
	account *contract.Account
}

// address returns the version of an entry with its account. known holds the earlier results.
func (r *run) address(ctx context.Context, l *month.Loader, e bill.Entry, known map[addressee]*bill.Version) (_ *bill.Version, err error) {
	key := addressee{version: e.Version, account: l.Account(e.AccountUID)}
	if key.account == nil {
		m := bill.MonthOf(e.Time)
		if key.account, err = l.Addressee(ctx, e.Version.UID, m, m); err != nil {
			return nil, err
		}
	}
	if key.account == nil {
		return e.Version, nil
	}
	if known[key] == nil {
		v := *cmp.Or(e.Version, &bill.Version{Cluster: r.Name})
		v.Account = key.account.Name
		v.AccountUID = key.account.UID
		known[key] = &v
	}
	return known[key], nil
}
