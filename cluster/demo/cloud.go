package demo

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// A cloudResource has one row a day on the bill of a fictional cloud.
type cloudResource struct {
	service    string
	tag, value string // Empty if it has no tag.
	dailyCents int64  // In USD.
}

const (
	namespaceTag = "namespace"
	clusterTag   = "cluster"

	cloudDatabase = "Managed PostgreSQL"
	cloudStorage  = "Object Storage"
)

// tenantResources are in namespaces whose Offering has cloudCosts.
var tenantResources = []cloudResource{
	{cloudDatabase, namespaceTag, "atlas", 640},
	{cloudStorage, namespaceTag, "atlas", 115},
	{cloudDatabase, namespaceTag, "cedar", 480},
	{"Data Warehouse", namespaceTag, "cedar-analytics", 725},
	{cloudDatabase, namespaceTag, "granite", 1130},
	{cloudStorage, namespaceTag, "juniper-studio", 290},
}

// otherResources are on no statement: two are unbilled, and the cluster's nodes are excluded.
var otherResources = []cloudResource{
	{cloudDatabase, namespaceTag, "sandbox", 95},
	{"Cloud Support", "", "", 330},
	{"Virtual Machines", clusterTag, "default", 31000},
}

// cloudBill returns a FOCUS export of the days from the start of a month until end.
func cloudBill(month, end time.Time) ([]byte, error) {
	rows := [][]string{{"BillingPeriodStart", "ChargePeriodStart", "ChargePeriodEnd", "ServiceName", "BillingCurrency", "BilledCost", "Tags"}}
	for from := month; !from.Add(day).After(end); from = from.Add(day) {
		for _, r := range slices.Concat(tenantResources, otherResources) {
			tags := "{}"
			if r.tag != "" {
				tags = fmt.Sprintf("{%q: %q}", r.tag, r.value)
			}
			rows = append(rows, []string{
				month.Format(time.RFC3339), from.Format(time.RFC3339), from.Add(day).Format(time.RFC3339),
				r.service, "USD", fmt.Sprintf("%d.%02d", r.dailyCents/100, r.dailyCents%100), tags,
			})
		}
	}
	var text bytes.Buffer
	if err := csv.NewWriter(&text).WriteAll(rows); err != nil {
		return nil, fmt.Errorf("cannot encode the cloud's bill: %w", err)
	}
	return text.Bytes(), nil
}

// hasCloudBill reports whether cloud costs are billed. Only the plugin imports files.
func (d *demo) hasCloudBill() bool { return d.keep && d.hasPlugin() }

// writeCloudBill writes a month's bill until end to the state directory, and returns its path.
func (d *demo) writeCloudBill(month, end time.Time) (string, error) {
	text, err := cloudBill(month, end)
	if err != nil {
		return "", err
	}
	file := filepath.Join(d.dir, "cloud-bill-until-"+end.Format(time.DateOnly)+".csv")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return "", fmt.Errorf("cannot write the cloud's bill: %w", err)
	}
	return file, nil
}

// importCloudBill imports a month's bill until end.
func (d *demo) importCloudBill(ctx context.Context, month, end time.Time) error {
	if !d.hasCloudBill() {
		return nil
	}
	file, err := d.writeCloudBill(month, end)
	if err != nil {
		return err
	}
	return d.finops(ctx, "cloud-costs", "import", "--database", "-f", file, "--source=example-cloud",
		"--exchange-rate=USD=0.92", "--exclude-tag="+clusterTag, "--complete-after=24h")
}

// expectedCloudCosts returns what the tenants pay for the billed month, in micros of EUR.
func expectedCloudCosts() (micros int64) {
	const (
		days          = 31
		microsPerCent = 10_120 // At 0.92 EUR per USD, plus the Offering's 10%.
	)
	for _, r := range tenantResources {
		micros += r.dailyCents * days * microsPerCent
	}
	return micros
}
