package postgres

import (
	"context"
	_ "embed"
	"fmt"
	"iter"
	"math/big"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

//go:embed sql/measurements.sql
var measurementsSQL string

// A Measurement is one allocation row: the usage of one workload in one hour, as
// collected from OpenCost, in the units in which it is stored.
type Measurement struct {
	Namespace      string
	Name           string
	Pod            string
	Controller     string
	ControllerKind string
	Start, End     time.Time
	Final          bool
	PricebookID    int64            // Zero if it has none.
	Rules          collection.Rules // How CPU averages and workload names of its hour are interpreted.

	Cores        *big.Rat // Average.
	GPUs         *big.Rat // Average.
	Bytes        *big.Rat // Average memory usage.
	PVByteHours  *big.Rat // Total.
	NetworkBytes *big.Rat // Total sent and received.

	RequestedCores, RequestedGPUs, RequestedBytes *big.Rat // Averages; nil if not recorded.
}

type measurementRow struct {
	Namespace        string
	Name             string
	Pod              string
	Controller       string
	ControllerKind   string
	AllocStart       time.Time
	AllocEnd         time.Time
	IsFinalized      bool
	PricebookID      int64
	CPUOverWindow    bool
	NameMatching     collection.NameMatching
	CPUCoreUsageAvg  pgtype.Numeric `db:"cpu_core_usage_avg"`
	GPUUsageAvg      pgtype.Numeric `db:"gpu_usage_avg"`
	RAMBytesUsageAvg pgtype.Numeric `db:"ram_bytes_usage_avg"`
	PVByteHours      pgtype.Numeric `db:"pv_byte_hours"`
	NetworkBytes     pgtype.Numeric

	CPUCoreRequestAvg  pgtype.Numeric `db:"cpu_core_request_avg"`
	GPUCount           pgtype.Numeric `db:"gpu_count"`
	RAMBytesRequestAvg pgtype.Numeric `db:"ram_bytes_request_avg"`
}

// Measurements streams the allocation rows of one hour.
func Measurements(ctx context.Context, db DB, scope Scope, hour time.Time) iter.Seq2[Measurement, error] {
	return func(yield func(Measurement, error) bool) {
		rows, err := db.Query(ctx, measurementsSQL, pgx.StrictNamedArgs{
			"cluster_id": scope.ClusterID, "aggregation": scope.Aggregation, "hour": hour,
		})
		if err != nil {
			yield(Measurement{}, fmt.Errorf("cannot read the allocations of hour %s: %w", hour.Format(time.RFC3339), err))
			return
		}
		defer rows.Close()

		for rows.Next() {
			r, err := pgx.RowToStructByName[measurementRow](rows)
			if err != nil {
				yield(Measurement{}, fmt.Errorf("cannot read the allocations of hour %s: %w", hour.Format(time.RFC3339), err))
				return
			}
			if !yield(r.measurement(), nil) {
				return
			}
		}
		if err := rows.Err(); err != nil {
			yield(Measurement{}, fmt.Errorf("cannot read the allocations of hour %s: %w", hour.Format(time.RFC3339), err))
		}
	}
}

func (r measurementRow) measurement() Measurement {
	return Measurement{
		Namespace: r.Namespace, Name: r.Name, Pod: r.Pod, Controller: r.Controller, ControllerKind: r.ControllerKind,
		Start: r.AllocStart, End: r.AllocEnd, Final: r.IsFinalized, PricebookID: r.PricebookID,
		Rules: collection.Rules{CPUOverWindow: r.CPUOverWindow, Matching: r.NameMatching},
		Cores: numericToRat(r.CPUCoreUsageAvg), GPUs: numericToRat(r.GPUUsageAvg), Bytes: numericToRat(r.RAMBytesUsageAvg),
		PVByteHours: numericToRat(r.PVByteHours), NetworkBytes: numericToRat(r.NetworkBytes),
		RequestedCores: optionalRat(r.CPUCoreRequestAvg), RequestedGPUs: optionalRat(r.GPUCount), RequestedBytes: optionalRat(r.RAMBytesRequestAvg),
	}
}
