package statements_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Subscription at 24.00 a day is active from 13:30 to 17:00 and pays until midnight. Another
// starts at 18:00, so both pay for six hours.
func TestRebuiltNamespacePaysTwice(t *testing.T) {
	const (
		first  = "10000000-0000-4000-8000-000000000000"
		second = "20000000-0000-4000-8000-000000000000"
		daily  = `"priceMicros": 24000000, "period": "1", "tickAlignment": "DayBoundary"`
		bind   = "INSERT INTO subscription_namespaces (cluster_id, namespace_uid, subscription_uid) VALUES ('default', $1, $2)"
		twice  = "from 2027-01-20T18:00:00Z to 2027-01-21T00:00:00Z. Credit the former 6.000000"
	)
	for name, tc := range map[string]struct {
		copy              subscription
		namespaceUID, fee string
		unrelated         bool
		continued         bool
		want              string
	}{
		"Rebuilt":          {want: twice},
		"GeneratedName":    {copy: subscription{Name: "web-x7k2p"}, want: twice},
		"AfterLastPeriod":  {copy: subscription{ActivatedAt: at("2027-01-21")}},
		"OtherOffering":    {copy: subscription{Offering: "catalogue/other"}},
		"ExactProration":   {fee: `, "proration": "Exact"`},
		"NewOwner":         {unrelated: true},
		"SubscribedAgain":  {namespaceUID: first},
		"EndedAfterResume": {continued: true},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			fee := "{" + daily + tc.fee + "}"
			former := f.Subscription(subscription{
				Namespace: "a", Name: "web", Fee: fee, ActivatedAt: at("2027-01-20T13").Add(30 * time.Minute), DeactivatedAt: at("2027-01-20T17"),
			})
			f.Charge(former, charges{Hour: at("2027-01-20T23"), Micros: 10_500_000})
			successor := f.Subscription(subscription{
				Namespace: "a", Name: cmp.Or(tc.copy.Name, "web"), Offering: tc.copy.Offering, Fee: fee, ActivatedAt: cmp.Or(tc.copy.ActivatedAt, at("2027-01-20T18")),
			})
			f.Exec(bind, first, former.UID)
			f.Exec(bind, cmp.Or(tc.namespaceUID, second), successor.UID)
			if !tc.unrelated {
				f.Exec("INSERT INTO restore_evidence (cluster_id, uid, original_uid, kind) VALUES ('default', $1, $2, 'annotation')", successor.UID, former.UID)
			}
			if tc.continued {
				const object = "30000000-0000-4000-8000-000000000000"
				f.Exec(bind, second, object)
				f.Exec("INSERT INTO subscription_restores (cluster_id, uid, original_uid, restored_at) VALUES ('default', $1, $2, $3)", object, former.UID, at("2027-01-20T15"))
			}
			chargedTwice := func(month string) []bill.Blocker {
				warnings := f.close(closeRequest(month, statements.Waivable...)).Warnings
				return slices.DeleteFunc(warnings, func(b bill.Blocker) bool { return b.Reason != statements.ReasonChargedTwice })
			}

			if tc.want == "" {
				f.want(reasons(chargedTwice("2027-01")))
				return
			}
			_, err := statements.Close(t.Context(), f.Store, closeRequest("2027-01", statements.ReasonChargesNotFinal, statements.ReasonHoursMissing))
			f.wantRefusal(err, "ChargedTwice a/web")
			if got := chargedTwice("2027-01"); len(got) != 1 || !strings.Contains(got[0].Message, tc.want) {
				t.Errorf("got %v, want one warning with %q", got, tc.want)
			}
			f.want(reasons(chargedTwice("2027-02")))
		})
	}
}
