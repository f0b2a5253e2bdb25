package cloudimport

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// A Listing describes a source.
type Listing struct {
	Name          string         `json:"name"`
	CostJob       bool           `json:"costJob"`
	RetiredAt     time.Time      `json:"retiredAt,omitzero"`
	CompleteAfter string         `json:"completeAfter"`
	Deliveries    []MonthListing `json:"deliveries"` // Oldest first.
}

// A MonthListing describes a delivery.
type MonthListing struct {
	Month        bill.Month                 `json:"period"`
	Closed       bool                       `json:"closed"`
	State        cloudbill.State            `json:"state"`
	Rows         int64                      `json:"rows"`
	Total        map[string]decimal.Decimal `json:"total"`
	Rates        map[string]decimal.Decimal `json:"exchangeRates"`
	DeliveredAt  time.Time                  `json:"deliveredAt"`
	CoveredUntil time.Time                  `json:"coveredUntil"`

	MissingRates []string `json:"missingExchangeRates,omitempty"` // Currencies with rows that are not excluded.
	MissingTag   string   `json:"missingTag,omitempty"`           // The namespace tag, if no row has it.
	Ignored      string   `json:"ignored,omitempty"`              // Why the export that was last read was not imported.
}

// List describes a source, or all if name is empty.
func List(ctx context.Context, snap *store.Snapshot, name string, now time.Time) ([]Listing, error) {
	sources, err := snap.CloudSources(ctx)
	if err != nil {
		return nil, err
	}
	all := []Listing{}
	for i := range sources {
		s := &sources[i]
		if name != "" && s.Name != name {
			continue
		}
		months, err := listMonths(ctx, snap, s, now)
		if err != nil {
			return nil, err
		}
		all = append(all, Listing{Name: s.Name, CostJob: s.IsCostJob(), RetiredAt: s.RetiredAt.UTC(), CompleteAfter: s.CompleteAfter.String(), Deliveries: months})
	}
	return all, nil
}

func listMonths(ctx context.Context, snap *store.Snapshot, s *cloudbill.Source, now time.Time) ([]MonthListing, error) {
	type row struct {
		MonthListing

		Billable map[string]bool
	}
	rows, err := postgres.All[row](ctx, snap.Tx, snap.Query("the cloud's deliveries", sqlFile("list"), pgx.NamedArgs{"source": s.Name}))
	if err != nil {
		return nil, err
	}
	months := make([]MonthListing, len(rows))
	for i, r := range rows {
		m := r.MonthListing
		m.State = s.State(m.Month, now)
		m.DeliveredAt = m.DeliveredAt.UTC()
		m.CoveredUntil = m.CoveredUntil.UTC()
		if e := s.Export(m.Month); e != nil && e.Rows > 0 && e.TaggedRows == 0 {
			m.MissingTag = e.NamespaceTag
		}
		if e := s.Export(m.Month); e != nil {
			m.Ignored = e.IgnoredCause
		}
		billing, err := snap.BillingCurrency(ctx, m.Month)
		if err != nil {
			return nil, err
		}
		for _, currency := range slices.Sorted(maps.Keys(r.Billable)) {
			if _, ok := m.Rates[currency]; !ok && r.Billable[currency] && currency != billing && billing != bill.UnknownCurrency {
				m.MissingRates = append(m.MissingRates, currency)
			}
		}
		months[i] = m
	}
	return months, nil
}

// MissingRates describes the open months that lack an exchange rate.
func (l Listing) MissingRates() (all []string) {
	for _, m := range l.Deliveries {
		if !m.Closed && len(m.MissingRates) > 0 {
			all = append(all, fmt.Sprintf("%s of %s has no exchange rate for %s", m.Month, l.Name, strings.Join(m.MissingRates, ", ")))
		}
	}
	return all
}

// MissingTags describes the open months in which no row has the namespace tag.
func (l Listing) MissingTags() (all []string) {
	for _, m := range l.Deliveries {
		if !m.Closed && m.MissingTag != "" {
			all = append(all, fmt.Sprintf("no row in %s of %s has the tag %q", m.Month, l.Name, m.MissingTag))
		}
	}
	return all
}
