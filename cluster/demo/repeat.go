package demo

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// tables lists the PostgreSQL tables written by the collectors, the two jobs that
// store hourly usage and compute charges.
var tables = []string{
	"pricebooks", "provider_allocations", "allocation_hours", "allocation_days",
	"offerings", "subscriptions", "subscription_charges", "subscription_watermarks",
}

// repeat reruns both collectors for the last hour and checks that they write
// nothing. It compares each row's location (ctid) and transaction ID (xmin), which
// also detects updates that change no value.
func (d *demo) repeat(ctx context.Context) error {
	before, err := d.fingerprints(ctx)
	if err != nil {
		return err
	}
	if err := d.runCollectors(ctx, d.first.Add(runs*time.Hour)); err != nil {
		return err
	}
	after, err := d.fingerprints(ctx)
	if err != nil {
		return err
	}
	rows := 0
	for i, table := range tables {
		if before[i] != after[i] {
			return fmt.Errorf("rerunning the collectors modified table %s (%d rows before, %d after)",
				table, before[i].Rows, after[i].Rows)
		}
		rows += after[i].Rows
	}
	d.summarizef("None of the %d rows in %d tables was rewritten.", rows, len(tables))
	return nil
}

// A fingerprint changes whenever a row of the table is written.
type fingerprint struct {
	Rows int    `json:"rows"`
	Sum  string `json:"sum"`
}

func (d *demo) fingerprints(ctx context.Context) ([]fingerprint, error) {
	parts := make([]string, 0, len(tables))
	for i, table := range tables {
		parts = append(parts, fmt.Sprintf(`SELECT %d AS n, count(*) AS rows,
	md5(coalesce(string_agg(concat_ws(' ', tableoid, ctid, xmin), ',' ORDER BY tableoid, ctid), '')) AS sum FROM %s`, i, table))
	}
	var all []fingerprint
	err := d.Psql.Rows(ctx, &all, "SELECT rows, sum FROM ("+strings.Join(parts, " UNION ALL ")+") AS t ORDER BY n")
	if err != nil {
		return nil, err
	}
	if len(all) != len(tables) {
		return nil, fmt.Errorf("cannot compare the tables: got %d fingerprints, want %d", len(all), len(tables))
	}
	return all, nil
}
