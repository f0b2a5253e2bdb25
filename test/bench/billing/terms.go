package billing

import (
	"context"
	_ "embed"
	"fmt"

	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

var (
	//go:embed sql/reopen.sql
	reopenSQL string

	//go:embed sql/terms.sql
	termsSQL string
)

// accountTotal is the minimum less the credit in terms.sql, in micros.
const accountTotal = 3_500_000_000

// termsDuration closes the month without terms and then with them. It leaves them in the database.
func termsDuration(ctx context.Context, f *fixture) (bench.Measurement, error) {
	plain, err := f.bestClose(ctx, f.total)
	if err != nil {
		return bench.Measurement{}, err
	}
	if _, err := f.pool.Exec(ctx, termsSQL); err != nil {
		return bench.Measurement{}, fmt.Errorf("cannot add the terms: %w", err)
	}
	accounts := (f.size + 9) / 10
	stats, err := f.bestClose(ctx, int64(accounts)*accountTotal)
	if err != nil {
		return bench.Measurement{}, err
	}
	var lines int
	err = f.pool.QueryRow(ctx, "SELECT count(*) FROM statement_lines WHERE kind <> 'charge'").Scan(&lines)
	if want := 2*f.size + 3*accounts; err == nil && lines != want {
		err = fmt.Errorf("the terms added %d lines instead of %d", lines, want)
	}
	return duration(stats, plain.Wall, fmt.Sprintf("%d accounts and %s", accounts, f.workload())), err
}

// bestClose returns the faster of two closes, whose statements must add up to total.
func (f *fixture) bestClose(ctx context.Context, total int64) (best runner.Stats, _ error) {
	for range 2 {
		if _, err := f.pool.Exec(ctx, reopenSQL); err != nil {
			return best, fmt.Errorf("cannot reopen the month: %w", err)
		}
		if err := runner.Checkpoint(ctx, f.pool); err != nil {
			return best, err
		}
		stats, err := f.runClose(ctx, total)
		if err != nil {
			return best, err
		}
		if best.Wall == 0 || stats.Wall < best.Wall {
			best = stats
		}
	}
	return best, nil
}
