// Package deliveries records which statements and exports are to be sent, and what became of
// them. The CostJob of type MonthClose sends them.
package deliveries

import (
	"context"
	"embed"
	"errors"
	"maps"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
)

//go:embed sql
var sqlFiles embed.FS

var sqlFile = postgres.LoadSQL(sqlFiles)

// A Store holds the deliveries of one cluster. Each of its writes is one SQL statement.
type Store struct {
	DB        postgres.DB
	ClusterID string
}

func (s Store) query(purpose, sql string, args pgx.NamedArgs) postgres.Query {
	all := pgx.NamedArgs{"cluster_id": s.ClusterID}
	maps.Copy(all, args)
	return postgres.NewQuery(purpose, sql, all)
}

// A Filter selects deliveries. Unset fields match all.
type Filter struct {
	Number      string
	Month       bill.Month
	Channel     delivery.Channel
	Destination string
	Open        bool // Only pending and failed ones; for List.
}

// Validate returns a *bill.InputError for each invalid field.
func (f Filter) Validate() error {
	var errs []error
	if f.Channel != "" && f.Channel != delivery.Mail && f.Channel != delivery.S3 {
		errs = append(errs, bill.Invalidf("invalid --channel %q: use mail or s3", f.Channel))
	}
	for name, text := range map[string]string{"NUMBER": f.Number, "--to": f.Destination} {
		if !utf8.ValidString(text) || strings.ContainsRune(text, 0) {
			errs = append(errs, bill.Invalidf("invalid %s %q: use a value that the deliveries command lists", name, text))
		}
	}
	return errors.Join(errs...)
}

func (f Filter) args() pgx.NamedArgs {
	return pgx.NamedArgs{"number": f.Number, "period": optional(f.Month), "channel": string(f.Channel), "destination": f.Destination, "open": f.Open}
}

func optional(month bill.Month) any {
	if month.IsZero() {
		return nil
	}
	return month.Start()
}

// List returns the selected deliveries, by month and statement.
func (s Store) List(ctx context.Context, f Filter) ([]delivery.Delivery, error) {
	return postgres.All[delivery.Delivery](ctx, s.DB, s.query("read the deliveries", sqlFile("list"), f.args()))
}

// Resend makes the selected deliveries pending and returns their number. If f names a channel,
// it includes the statements and exports that were never queued for it.
func (s Store) Resend(ctx context.Context, f Filter) (int64, error) {
	return postgres.One[int64](ctx, s.DB, s.query("queue the deliveries", sqlFile("resend"), f.args()))
}

// Cancel ends the retries of the selected pending and failed deliveries, and returns their number.
func (s Store) Cancel(ctx context.Context, f Filter) (int64, error) {
	return postgres.One[int64](ctx, s.DB, s.query("cancel the deliveries", sqlFile("cancel"), f.args()))
}

// maxError limits a stored error, which may quote a server, in characters.
const maxError = 500

// Printable returns one line of valid UTF-8 with at most maxError characters.
func Printable(text string) string {
	runes := []rune(strings.Join(strings.FieldsFunc(text, unicode.IsControl), " "))
	if len(runes) > maxError {
		runes = append(runes[:maxError-1], '…')
	}
	return string(runes)
}
