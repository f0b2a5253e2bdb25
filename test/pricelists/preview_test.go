package pricelists

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/internal/billing/preview"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	corebill "github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// Each namespace has 400 GiB-hours, which cost 60.00, half of them after a price change. The
// allowance and the tiers leave 200 to pay. With 10.00 of fees, that is 40.00. The forge adds 12.00
// for seats. The mill's 36.00 after its discount rise to the minimum, less the credit.
func TestContracts(t *testing.T) {
	const start = 716 * time.Hour
	bill(t, "testdata/contracts", month.From.Add(start), func(s *scraped) {
		for _, namespace := range []string{"mill", "forge"} {
			s.add("disk_gib", "namespace="+namespace, span{start - time.Hour, always.to}, 100)
		}
	}, "mill 85.00 EUR", "forge 52.00 EUR")
}

// since spares Prometheus the queries for the weeks before a short test starts.
type since struct {
	*prometheus.Client

	start time.Time
}

func (s since) Each(ctx context.Context, q prometheus.Query, visit func(*series.Series) error) error {
	if q.End.Before(s.start) {
		return nil
	}
	return s.Client.Each(ctx, q, visit)
}

// comparePreview compares the closed month with a preview of it, line by line. If the objects
// were created later, the preview's Subscriptions start then.
func (c cluster) comparePreview(list string, want []statement.Statement) {
	source, err := prometheus.New(prometheus.Config{URL: c.prometheus})
	c.must(err)
	q := preview.Request{Period: month, Now: c.clock().Now(), By: []corebill.Key{corebill.ByAccount}, Source: since{source, c.start.Add(-2 * time.Hour)}, Timeout: time.Minute}
	for _, file := range c.files(list) {
		data, err := os.ReadFile(file)
		c.must(err)
		c.must(q.Manifests.Add(c.Context(), file, data))
	}
	for i := range q.Manifests.Subscriptions {
		q.Manifests.Subscriptions[i].Spec.StartsAt = &metav1.Time{Time: c.start}
	}
	got, err := preview.Run(c.Context(), q)
	c.must(err)

	var total corebill.Sums
	for i := range want {
		c.must(total.Add(want[i].Currency, want[i].Exact))
	}
	if diff := cmp.Diff(total, got.Bill.Total); diff != "" {
		c.Errorf("total: -close, +preview:\n%s\nwarnings: %q", diff, got.Warnings)
	}
	diff := cmp.Diff(want, got.Statements, cmp.Comparer(decimal.Decimal.Equal), cmpopts.EquateEmpty(),
		cmpopts.IgnoreFields(statement.Statement{}, "Number", "Serial", "ClosedAt", "Issuer", "Preview", "AccountUID", "NamespaceUID"),
		cmpopts.IgnoreFields(statement.Line{}, "UID", "VersionID", "Exact")) // The order of the uids decides which line of a pool gets the odd micro.
	if diff != "" {
		c.Errorf("statements: -close, +preview:\n%s", diff)
	}
}
