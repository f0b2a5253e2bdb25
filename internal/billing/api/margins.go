package api

import (
	"context"
	"net/http"

	"github.com/provider-finops/provider-finops/internal/billing/margin"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// Margin compares revenue with cost. Its totals include the amounts of accounts even with
// Scope.NoAccounts, but it then refuses the keys that would show whose they are.
func (d Database) Margin(ctx context.Context, q margin.Query) (margin.Report, error) {
	return read(ctx, d, func(s *store.Snapshot) (margin.Report, error) {
		if s.Scope.NoAccounts && q.ByCustomer() {
			limited, err := s.WithoutAccounts(ctx)
			if err != nil {
				return margin.Report{}, err
			}
			if !limited.Scope.All() {
				return margin.Report{}, Errorf(http.StatusForbidden, "margins by account, tenant or namespace need the permission to get all billingaccounts.finops.stakater.com")
			}
		}
		return margin.Build(ctx, s, q, d.Now)
	})
}

// Margin compares revenue with cost, for the whole cluster whatever the Client's namespaces.
func (c *Client) Margin(ctx context.Context, q margin.Query) (margin.Report, error) {
	return getJSON[margin.Report](ctx, c, Margins, billValues(report.Query{Period: q.Period, By: q.By, Accrued: q.Accrued}))
}

func parseMargin(p *parameters) responder {
	q := margin.Query{Period: p.billPeriod(), By: optional(p, "by", []bill.Key{bill.ByMeter}, margin.ParseKeys), Accrued: p.isTrue("accrued")}
	if err := q.Check(); err != nil && len(p.causes) == 0 {
		p.reject("period", err.Error())
	}
	return respondJSON(func(ctx context.Context, from Database) (any, error) {
		r, err := from.Margin(ctx, q)
		if err != nil {
			return nil, err
		}
		meters := meterSet{}
		for i := range r.Items {
			meters.add(r.Items[i].Keys[bill.ByMeter])
		}
		described, err := meters.describe(ctx, from)
		if err != nil {
			return nil, err
		}
		return struct {
			margin.Report
			meterDescriptions
		}{r, described}, nil
	})
}
