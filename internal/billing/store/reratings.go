package store

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// A Rerating is a stored re-rating. The Offerings of its Layer have no Terms, which only
// repricing needs; they are in Prices.
type Rerating struct {
	rerating.Layer

	Prices        json.RawMessage // As whatif.Prices encodes them.
	HasQuantities bool
}

// Reratings returns the re-ratings of a month that are in effect, oldest first.
func (s *Snapshot) Reratings(ctx context.Context, month bill.Month) ([]Rerating, error) {
	all, err := s.AllReratings(ctx, month)
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, nil
	}
	undo, err := s.Reversals(ctx)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(r Rerating) bool { return undo.Voids(r.ID) }), nil
}

// AllReratings is like Reratings, but includes those that were reversed.
func (s *Snapshot) AllReratings(ctx context.Context, month bill.Month) ([]Rerating, error) {
	all, err := postgres.All[Rerating](ctx, s.Tx, s.Query("the re-ratings", sqlFile("reratings"), pgx.NamedArgs{"from": month.Start(), "to": month.End()}))
	if err != nil {
		return nil, err
	}
	for i := range all {
		r := &all[i]
		var prices struct {
			PriceBook *pricing.Prices        `json:"priceBook"`
			Scheduled []rerating.DatedPrices `json:"scheduled"`
			Offerings map[string]struct {
				ShareIdle *bool `json:"shareIdle"`
			} `json:"offerings"`
		}
		if err := json.Unmarshal(r.Prices, &prices); err != nil {
			return nil, fmt.Errorf("cannot read the prices of re-rating %s: %w", r.ID, err)
		}
		r.SetPrices(prices.PriceBook, prices.Scheduled)
		r.Offerings = map[string]rerating.Offering{}
		for name, o := range prices.Offerings {
			if r.Complete { // It predates re-ratings of shareIdle.
				o.ShareIdle = nil
			}
			r.Offerings[name] = rerating.Offering{ShareIdle: o.ShareIdle}
		}
	}
	return all, nil
}

// Reversals maps the ids of re-ratings and idle shares to those of their reversals.
type Reversals map[string]string

// Reversals returns the reversals of the whole cluster.
func (s *Snapshot) Reversals(ctx context.Context) (Reversals, error) {
	const sql = "SELECT DISTINCT reverses, id FROM adjustments WHERE cluster_id = @cluster_id AND reverses IS NOT NULL AND kind IN ('rerate', 'idle', 'terms')"
	all := Reversals{}
	err := postgres.Each(ctx, s.Tx, s.Query("the reversals", sql, nil), func(r *struct{ Reverses, ID string }) error {
		all[r.Reverses] = r.ID
		return nil
	})
	return all, err
}

// Voids reports whether an id is reversed. A reversal can be reversed in turn.
func (r Reversals) Voids(id string) bool {
	reversal, reversed := r[id]
	return reversed && !r.Voids(reversal)
}
