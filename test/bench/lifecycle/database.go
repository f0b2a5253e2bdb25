package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// seedPriceBookSQL stores the rates of priceBook, as an allocation run would.
const seedPriceBookSQL = `
	INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, currency, content_hash,
	       cpu_hour_micros, gpu_hour_micros, ram_gb_hour_micros, pv_gb_hour_micros, network_gib_micros)
	VALUES ('default', 'tenant', 'tariff', gen_random_uuid(), 1, 'EUR', 'seeded', 31000, 2500000, 4000, 100, 90000)`

// ensureMonthsSQL creates the partitions for two days from first.
func ensureMonthsSQL(first time.Time) string {
	return fmt.Sprintf("SELECT finops_ensure_months('%s', '%s')", first.Format(time.RFC3339), first.AddDate(0, 0, 2).Format(time.RFC3339))
}

// withDatabase calls use with a new connection to the controller's database.
func (f *fixture) withDatabase(ctx context.Context, use func(*pgx.Conn) error) error {
	c, err := pgx.Connect(ctx, f.db.DSN)
	if err != nil {
		return errors.New("cannot connect to the database") // The cause may quote the DSN.
	}
	return errors.Join(use(c), c.Close(ctx))
}

func (f *fixture) execSQL(ctx context.Context, statements ...string) error {
	return f.withDatabase(ctx, func(c *pgx.Conn) error {
		for _, sql := range statements {
			if _, err := c.Exec(ctx, sql); err != nil {
				return fmt.Errorf("cannot seed the database: %w", err)
			}
		}
		return nil
	})
}

func (f *fixture) queryCount(ctx context.Context, sql string) (n int, err error) {
	err = f.withDatabase(ctx, func(c *pgx.Conn) error { return c.QueryRow(ctx, sql).Scan(&n) })
	return n, err
}
