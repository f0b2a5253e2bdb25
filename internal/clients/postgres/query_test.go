package postgres_test

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

func TestScanByName(t *testing.T) {
	pool := pgtest.Database(t).Pool
	type row struct {
		postgres.Hours

		BookID   int64
		Quantity *big.Rat
		Inner    struct{ Labels map[string]string }
	}
	const sql = `SELECT "inner.labels", quantity, book_id, first
		FROM (VALUES ('{"a": "1"}'::jsonb, 0.25, 7::bigint, '2027-01-01T01:00:00+01'::timestamptz), ('{"b": "2"}', NULL, 8, NULL))
		AS v ("inner.labels", quantity, book_id, first)`
	rows, err := postgres.All[row](t.Context(), pool, postgres.NewQuery("read", sql))
	var got []string
	for _, r := range rows {
		got = append(got, fmt.Sprint(r.BookID, r.Quantity, r.Inner.Labels, r.First))
	}
	want := []string{"7 1/4 map[a:1] 2027-01-01 00:00:00 +0000 UTC", "8 0/1 map[b:2] 0001-01-01 00:00:00 +0000 UTC"}
	if err != nil || !slices.Equal(want, got) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}

	for sql, want := range map[string]string{
		"SELECT 1 AS book":                        `cannot read: column "book" has no field`,
		"SELECT 1 AS book_id WHERE false":         "cannot read: no rows in result set",
		"SELECT generate_series(1, 2) AS book_id": "cannot read: too many rows in result set",
		"SELECT 'infinity'::timestamptz AS first": "the time is infinity",
		"SELECT 1 / 0 AS book_id":                 "division by zero",
	} {
		if _, err := postgres.One[row](t.Context(), pool, postgres.NewQuery("read", sql)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", sql, err, want)
		}
	}
}
