package postgres

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

var (
	//go:embed sql/find_pricebook.sql
	findPriceBookSQL string

	//go:embed sql/add_pricebook.sql
	addPriceBookSQL string

	//go:embed sql/keep_current_pricebook.sql
	keepCurrentPriceBookSQL string

	//go:embed sql/last_pricebook.sql
	lastPriceBookSQL string
)

// A PriceBook holds the stored fields of a PriceBook object.
type PriceBook struct {
	Namespace  string
	Name       string
	UID        string
	Generation int64
	Currency   string
	Tariff     pricing.ParsedRates
}

// A PriceBookRow identifies a stored PriceBook version. ID is always positive.
type PriceBookRow struct {
	ID       int64
	Currency string
}

// hash covers only the fields that affect prices: the currency and the rates.
func (b PriceBook) hash() string {
	var s strings.Builder
	s.WriteString("currency=" + b.Currency)
	for _, f := range pricing.Fields() {
		if micros := b.Tariff.Micros(f); micros != nil {
			fmt.Fprintf(&s, " %s=%d", f, *micros) // An unset rate must hash differently from zero.
		}
	}
	sum := sha256.Sum256([]byte(s.String()))
	return hex.EncodeToString(sum[:])
}

// StorePriceBook finds or inserts the version with b's currency and rates, and
// records it as the PriceBook's current version.
func StorePriceBook(ctx context.Context, db DB, clusterID string, b PriceBook, at time.Time) (PriceBookRow, error) {
	row, err := b.store(ctx, db, clusterID, at)
	if err == nil {
		_, err = db.Exec(ctx, keepCurrentPriceBookSQL, pgx.StrictNamedArgs{
			"cluster_id": clusterID, "uid": b.UID, "pricebook_id": row.ID, "since": at,
		})
	}
	if err != nil {
		return PriceBookRow{}, fmt.Errorf("cannot store price book \"%s/%s\": %w", b.Namespace, b.Name, err)
	}
	return row, nil
}

func (b PriceBook) store(ctx context.Context, db DB, clusterID string, at time.Time) (PriceBookRow, error) {
	key := pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": b.UID, "content_hash": b.hash()}
	id, err := queryID(ctx, db, findPriceBookSQL, key)
	if err == nil {
		return PriceBookRow{ID: id, Currency: b.Currency}, nil
	}
	if !errors.Is(err, pgx.ErrNoRows) {
		return PriceBookRow{}, err
	}

	id, err = queryID(ctx, db, addPriceBookSQL, pgx.StrictNamedArgs{
		"cluster_id": clusterID, "namespace": b.Namespace, "name": b.Name, "uid": b.UID, "generation": b.Generation,
		"currency":                b.Currency,
		"cpu_hour_micros":         b.Tariff.Micros(pricing.FieldCPUHour),
		"spot_cpu_hour_micros":    b.Tariff.Micros(pricing.FieldSpotCPUHour),
		"ram_gb_hour_micros":      b.Tariff.Micros(pricing.FieldRAMGbHour),
		"spot_ram_gb_hour_micros": b.Tariff.Micros(pricing.FieldSpotRAMGbHour),
		"pv_gb_hour_micros":       b.Tariff.Micros(pricing.FieldPVGbHour),
		"gpu_hour_micros":         b.Tariff.Micros(pricing.FieldGPUHour),
		"network_gib_micros":      b.Tariff.Micros(pricing.FieldNetworkGiB),
		"content_hash":            b.hash(),
		"first_seen_at":           at,
	})
	if err != nil {
		return PriceBookRow{}, err
	}
	return PriceBookRow{ID: id, Currency: b.Currency}, nil
}

// LastPriceBook returns the last valid version of a PriceBook, or false if none was
// stored. It need not have the highest ID: reverted rates reuse their earlier row.
func LastPriceBook(ctx context.Context, db DB, clusterID, uid string) (PriceBookRow, bool, error) {
	rows, err := db.Query(ctx, lastPriceBookSQL, pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": uid})
	if err != nil {
		return PriceBookRow{}, false, fmt.Errorf("cannot read the last row of price book %q: %w", uid, err)
	}
	row, err := pgx.CollectExactlyOneRow(rows, pgx.RowToStructByName[PriceBookRow])
	if errors.Is(err, pgx.ErrNoRows) {
		return PriceBookRow{}, false, nil
	}
	if err != nil {
		return PriceBookRow{}, false, fmt.Errorf("cannot read the last row of price book %q: %w", uid, err)
	}
	return row, true, nil
}

func queryID(ctx context.Context, db DB, sql string, args pgx.StrictNamedArgs) (int64, error) {
	rows, err := db.Query(ctx, sql, args)
	if err != nil {
		return 0, err
	}
	return pgx.CollectExactlyOneRow(rows, pgx.RowTo[int64])
}
