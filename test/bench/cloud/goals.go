// Package cloud benchmarks the import of a cloud's bill.
package cloud

import (
	"bufio"
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

type results struct {
	rows     int
	baseline time.Duration
	imported runner.Stats
}

// Goals returns the benchmarks of cloud-costs import.
func Goals() []bench.Goal {
	shared := bench.Shared(measure)
	return []bench.Goal{
		{
			ID: "C1", Title: "import of a cloud's bill", Ratio: "time / time of reading it with encoding/csv", Target: 1.5, AtMost: true,
			Run: bench.From(shared, func(r results) bench.Measurement {
				note := fmt.Sprintf("%d rows; the plugin used %.2f s of CPU", r.rows, r.imported.CPU.Seconds())
				return bench.Measurement{Value: r.imported.Wall.Seconds(), Baseline: r.baseline.Seconds(), Unit: "s", Notes: []string{note}}
			}),
		},
		{
			ID: "C2", Title: "memory of that import", Ratio: "peak anonymous memory / 128 MiB", Target: 1, AtMost: true,
			Run: bench.From(shared, func(r results) bench.Measurement {
				return bench.Measurement{Value: r.imported.Memory.MiB(), Baseline: 128, Unit: "MiB", Notes: []string{r.imported.Memory.String()}}
			}),
		},
	}
}

func measure(ctx context.Context, env *bench.Env) (r results, _ error) {
	plugin, err := runner.NewPlugin(ctx, env, "cloud")
	if err != nil {
		return r, err
	}
	defer plugin.Close()
	pool, drop, err := runner.Database(ctx, env, "cloud")
	if err != nil {
		return r, err
	}
	defer drop()
	if err := postgres.ClaimCluster(ctx, pool, postgres.Owner{ClusterID: "bench", Identity: "bench"}); err != nil {
		return r, err
	}
	r.rows = env.Scaled(5_000_000)
	name := filepath.Join(plugin.Dir, "focus.csv")
	env.Logf("writing %d rows", r.rows)
	units, err := writeBill(name, r.rows)
	if err != nil {
		return r, err
	}
	start := time.Now()
	if err := readBill(name); err != nil {
		return r, err
	}
	r.baseline = time.Since(start)

	var out bytes.Buffer
	args := []string{"cloud-costs", "import", "--database", "-f", name, "--source", "aws", "--exclude", "ServiceCategory=Compute", "-o", "json"}
	if r.imported, err = plugin.Stream(ctx, &out, args, "CLUSTER_ID=bench", "POSTGRES_CONNECTION_STRING="+pool.Config().ConnString()); err != nil {
		return r, err
	}
	var rows, stored int64
	if err := pool.QueryRow(ctx, "SELECT sum(row_count)::bigint, (sum(amount) * 1e11)::bigint FROM cloud_costs").Scan(&rows, &stored); err != nil {
		return r, err
	}
	if rows != int64(r.rows) || stored != units || !json.Valid(out.Bytes()) {
		return r, fmt.Errorf("stored %d rows with the sum %de-11, want %d with %de-11", rows, stored, r.rows, units)
	}
	return r, nil
}

const header = "AvailabilityZone,BilledCost,BillingAccountId,BillingAccountName,BillingCurrency,BillingPeriodEnd,BillingPeriodStart,ChargeCategory," +
	"ChargeClass,ChargeDescription,ChargeFrequency,ChargePeriodEnd,ChargePeriodStart,CommitmentDiscountCategory,CommitmentDiscountId," +
	"CommitmentDiscountName,CommitmentDiscountStatus,CommitmentDiscountType,ConsumedQuantity,ConsumedUnit,ContractedCost,ContractedUnitPrice," +
	"EffectiveCost,InvoiceIssuerName,ListCost,ListUnitPrice,PricingCategory,PricingQuantity,PricingUnit,ProviderName,PublisherName,RegionId," +
	"RegionName,ResourceId,ResourceName,ResourceType,ServiceCategory,ServiceName,SkuId,SkuPriceId,SubAccountId,SubAccountName,Tags\n"

const rowFormat = `NULL,0.%011[1]d,"123456789012","Platform","USD","2025-02-01T00:00:00Z","2025-01-01T00:00:00Z","Usage",NULL,` +
	`"$0.115 per GB-month of provisioned storage in EU (Frankfurt)","Usage-Based","%[2]s","%[3]s",NULL,NULL,NULL,NULL,NULL,1.000000000000000,"GB-Months",` +
	`0.%011[1]d,0.11500000000,0.%011[1]d,"Example Cloud, Inc.",0.%011[1]d,"0.115","Standard",1.00000000000,"GB-Months","Example","Example Cloud, Inc.",` +
	`"eu-central-1","EU (Frankfurt)","arn:example:service:eu-central-1:123456789012:resource/r-%017[4]d",NULL,"instance","%[5]s","Example %[5]s Service",` +
	`"G95FST5FTYV3JSRX","G95FST5FTYV3JSRX.JRTCKXETXF.VXGXCWQKTY","210987654321","Production",` +
	`"{""crossplane-name"": ""resource-%[4]d"", ""namespace"": ""tenant-%[6]d"", ""stage"": ""prod""}"` + "\n"

// writeBill writes a month of hourly rows, for 35 resources per namespace, and returns their sum in units of 1e-11.
func writeBill(name string, rows int) (units int64, err error) {
	const hours, perNamespace = 31 * 24, 35
	file, err := os.Create(name)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	w := bufio.NewWriterSize(file, 1<<20)
	fmt.Fprint(w, header)
	categories := []string{"Compute", "Storage", "Databases", "Networking", "Analytics"}
	resources := rows/hours + 1
	random := rand.New(rand.NewPCG(1, 2))
	for i := range rows {
		start := time.Date(2025, time.January, 1, i/resources, 0, 0, 0, time.UTC)
		resource := i % resources
		amount := random.Int64N(1e10)
		units += amount
		fmt.Fprintf(w, rowFormat, amount, start.Add(time.Hour).Format(time.RFC3339), start.Format(time.RFC3339), resource, categories[resource%len(categories)], resource/perNamespace)
	}
	return units, errors.Join(w.Flush(), file.Sync())
}

// readBill reads every record the fastest way that encoding/csv has.
func readBill(name string) (err error) {
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	records := csv.NewReader(bufio.NewReaderSize(file, 64<<10))
	records.ReuseRecord = true
	for {
		_, err := records.Read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}
