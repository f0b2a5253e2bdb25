package billing

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

// blockSeconds is the longest block that Prometheus compacts to with a month's retention.
const blockSeconds = 54 * 3600

// A recordedSeries is the result of a recording rule that adds up the usage of a namespace.
type recordedSeries struct {
	Name   string
	Values []string // By the hour of the day.
}

// backfill writes the month's usage to the data directory of promtest, with a sample per minute.
func (f *fixture) backfill(ctx context.Context) error {
	tools, err := tooltest.Install(ctx, "promtool")
	if err != nil {
		return err
	}
	rows, err := f.pool.Query(ctx, `
		SELECT format('%s{namespace="%s"}', metric, namespace), array_agg(value::text ORDER BY hour)
		  FROM (SELECT namespace, hour, sum(cores) AS cores, sum(bytes) AS bytes FROM day_usage GROUP BY 1, 2) AS hourly,
		       LATERAL (VALUES ('namespace:cpu_cores:sum', cores), ('namespace:memory_bytes:sum', bytes)) AS rules (metric, value)
		 GROUP BY metric, namespace
		 ORDER BY metric, namespace`)
	if err != nil {
		return err
	}
	series, err := pgx.CollectRows(rows, pgx.RowToStructByPos[recordedSeries])
	if err != nil {
		return err
	}
	start := time.Now()
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(2)
	// promtool reads its whole input for every block, so each block has its own.
	first := monthStart.Unix()
	end := monthStart.AddDate(0, 1, 0).Unix()
	for block := first - first%blockSeconds; block < end; block += blockSeconds {
		group.Go(func() error {
			input := filepath.Join(f.Dir, fmt.Sprint("samples-", block))
			if err := writeSamples(input, series, max(block, first), min(block+blockSeconds, end)); err != nil {
				return err
			}
			out, err := exec.CommandContext(ctx, filepath.Join(tools, "promtool"), "tsdb", "create-blocks-from", "openmetrics",
				fmt.Sprintf("--max-block-duration=%ds", blockSeconds), input, filepath.Join(f.Dir, "data")).CombinedOutput()
			if err != nil {
				return fmt.Errorf("%w\n%s", err, out)
			}
			return os.Remove(input)
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	f.Env.Logf("backfilled %d samples in %s", len(series)*hours*60, time.Since(start).Round(time.Second))
	return nil
}

// writeSamples writes OpenMetrics text for the Unix times in [from, to). Samples lie in
// the middle of their minute, so that none is on the boundary of a query.
func writeSamples(path string, series []recordedSeries, from, to int64) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	out := bufio.NewWriterSize(file, 1<<20)
	for _, s := range series {
		for at := from + 30; at < to; at += 60 {
			line := append(append(out.AvailableBuffer(), s.Name...), ' ')
			line = append(append(line, s.Values[at/3600%24]...), ' ')
			_, _ = out.Write(append(strconv.AppendInt(line, at, 10), '\n')) // Flush reports errors.
		}
	}
	_, err = out.WriteString("# EOF\n")
	return errors.Join(err, out.Flush(), file.Close())
}
