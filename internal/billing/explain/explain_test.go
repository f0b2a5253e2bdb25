package explain

import (
	"cmp"
	"math/big"
	"slices"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// beta/job ended before the activation. Five more workloads are counted but not listed.
func TestWorkloadsInScope(t *testing.T) {
	builtIn := &audit.UsageSteps{Count: 8}
	custom := &audit.CustomSteps{Count: 8, Definition: meter.Custom{Kind: meter.Counter}, Exact: new(big.Rat), Price: new(big.Rat)}
	for _, w := range []struct {
		namespace, name string
		used            int64
	}{{"beta", "beta/job", 0}, {"beta", "beta/web", 1}, {"shop", "shop/web", 1}} {
		used := big.NewRat(w.used, 1)
		builtIn.Lines = append(builtIn.Lines, audit.UsageLine{
			Line: charge.Line{SpanSeconds: w.used, Quantity: used, Used: used, Amount: used}, Name: w.name, Namespace: w.namespace,
		})
		custom.Lines = append(custom.Lines, audit.CustomLine{Name: w.name, Namespace: w.namespace, Value: used, Quantity: used})
	}
	for name, tc := range map[string]struct {
		scope store.Scope
		want  []string
	}{
		"Cluster":   {store.Scope{}, []string{"beta/job", "beta/web", "shop/web"}},
		"Namespace": {store.Scope{Namespaces: []string{"beta"}}, []string{"beta/job", "beta/web", "withheld"}},
		"Tenant":    {store.Scope{Namespaces: []string{"beta"}, NamespaceUIDs: []string{"1"}}, []string{"beta/web", "withheld"}},
	} {
		t.Run(name, func(t *testing.T) {
			for _, u := range []*Usage{usageOf(builtIn, tc.scope), customUsageOf(custom, tc.scope)} {
				var got []string
				for _, a := range u.Allocations {
					got = append(got, *cmp.Or(a.Workload, new("withheld")))
				}
				if !slices.Equal(got, tc.want) || u.AllocationCount != len(tc.want)+5 {
					t.Errorf("got %q of %d, want %q and 5 more", got, u.AllocationCount, tc.want)
				}
			}
		})
	}
}
