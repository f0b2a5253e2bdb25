package export

import (
	"context"
	"fmt"
	"math/big"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// customTerms hold what the rows of custom meters need besides their charges.
type customTerms struct {
	units map[meter.Name][]meterUnit // Oldest first.
	books charge.PriceBooks
}

// A meterUnit is the unit of a CustomMeter. One that is created again can have another.
type meterUnit struct {
	Name      meter.Name
	Unit      string
	CreatedAt time.Time
}

func readCustomTerms(ctx context.Context, snap *store.Snapshot) (t customTerms, err error) {
	t.units = map[meter.Name][]meterUnit{}
	err = postgres.Each(ctx, snap.Tx, postgres.NewQuery("", sqlFile("units"), snap.ClusterID), func(u *meterUnit) error {
		t.units[u.Name] = append(t.units[u.Name], *u)
		return nil
	})
	if err != nil {
		return customTerms{}, err
	}
	if len(t.units) == 0 {
		return t, nil
	}
	t.books, err = postgres.RecordedPriceBooks(ctx, snap.Tx, snap.ClusterID)
	return t, err
}

// price sets the unit, block and unit price of a custom meter's row.
func (t customTerms) price(row *resourceRow) (err error) {
	exact, ok := new(big.Rat).SetString(row.ExactPrice)
	if !ok {
		return fmt.Errorf("invalid unit price %q", row.ExactPrice)
	}
	var monthHours int64
	if rate, _ := t.books[row.BookID].Custom.Lookup(row.Meter); rate.PerMonth {
		month := bill.MonthOf(row.Start)
		monthHours = int64(month.End().Sub(month.Start()) / hour.Length)
	}
	row.Unit = "Units"
	for i, u := range t.units[row.Meter.Meter()] {
		if i == 0 || u.CreatedAt.Before(row.FirstHour.Add(hour.Length)) {
			row.Unit = u.Unit
		}
	}
	row.Block, row.UnitPrice, err = focus.BlockPrice(exact, monthHours)
	return err
}
