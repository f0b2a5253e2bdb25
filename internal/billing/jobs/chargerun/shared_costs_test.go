package chargerun

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

func TestSharedCostStatus(t *testing.T) {
	february := bill.MonthNamed("2027-02")
	total := bill.Sums{"EUR": 100e6}
	paid := &pool.Pool{Total: total, Candidates: 1, Recipients: []pool.Recipient{{Namespace: "shop"}}}
	unweighed := &pool.Pool{Total: total, Candidates: 1, Split: pool.ByCost}
	for name, tc := range map[string]struct {
		pools []monthPool
		want  string // The start of the message.
	}{
		"NoPool":         {},
		"Paid":           {pools: []monthPool{{paid, february}}},
		"Empty":          {pools: []monthPool{{&pool.Pool{}, february}}},
		"NoWeightYet":    {pools: []monthPool{{unweighed, february}}},
		"NoCandidate":    {[]monthPool{{&pool.Pool{Total: total}, february}}, "the pool of 2027-02 is not billed: no recipient has an active Subscription"},
		"EndedUnweighed": {[]monthPool{{unweighed, february.Previous()}, {paid, february}}, "the pool of 2027-01 is not billed: no recipient has a charge"},
	} {
		t.Run(name, func(t *testing.T) {
			c := &v1alpha1.SharedCost{}
			status, events := sharedCostStatus(c, tc.pools, february, february.Start())
			if tc.want == "" && len(events)+len(status.Conditions) > 0 {
				t.Errorf("got the conditions %v and the events %v, want none", status.Conditions, events)
			}
			if tc.want != "" && (len(events) != 1 || !strings.HasPrefix(status.Conditions[0].Message, tc.want)) {
				t.Errorf("got the conditions %v and the events %v, want one of each with %q", status.Conditions, events, tc.want)
			}
			c.Status = status
			if again, events := sharedCostStatus(c, tc.pools, february, february.Start().Add(time.Hour)); len(events) > 0 || !equality.Semantic.DeepEqual(again, poolFields(c.Status)) {
				t.Errorf("a second run would write %+v and emit %v", again, events)
			}
		})
	}
}
