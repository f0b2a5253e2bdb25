package billing

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// A seededEntry is what the test stored, with its value for every key.
type seededEntry struct {
	keys        map[string]string
	hour        time.Time
	currency    string
	micros      bill.Micros
	provisional bool
}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// seedEntries stores 12 Subscriptions with a new version on each of the four days
// around February 1.
func seedEntries(db *billingtest.DB, r *rand.Rand) (entries []seededEntry) {
	parents := []string{""}
	for i := range 12 {
		s := billingtest.Subscription{Namespace: oneOf(r, "a", "a-b", "c"), Name: fmt.Sprint("s", i), ParentUID: oneOf(r, parents...), Offering: oneOf(r, "x/o", "y/o")}
		record := func(hour time.Time, meter, currency string, micros int64, provisional bool) {
			entries = append(entries, seededEntry{map[string]string{
				"subscription": s.UID, "namespace": s.Namespace, "offering": s.Offering, "meter": meter, "day": hour.Format(time.DateOnly),
				"tenant": s.NamespaceLabels["stakater.com/tenant"], "label:team": s.Labels["team"], "namespace-label:team": s.NamespaceLabels["team"],
			}, hour, currency, bill.Micros(micros), provisional})
		}
		for day := range 4 {
			s.Labels = oneOf(r, nil, map[string]string{"team": oneOf(r, "red", "Blue")})
			s.NamespaceLabels = map[string]string{oneOf(r, "team", "stakater.com/tenant"): oneOf(r, "t1", "t2")}
			s = db.Subscription(s)
			for _, meter := range []string{"subscription", "cpuHour"}[:r.IntN(3)] {
				c := billingtest.Charge{
					Hour: billingtest.At("2027-01-30").Add(time.Duration(24*day+oneOf(r, 0, 11, 12, 23)) * time.Hour), Meter: meter,
					Micros: 1000 + r.Int64N(1e14), Currency: oneOf(r, "EUR", "USD", "XXX"), Provisional: r.IntN(4) == 0,
				}
				if meter == "cpuHour" && c.Currency == "XXX" { // 0.5 x 15 rounds down to 7.
					c.Details = `{"books": [{"currency": "JPY", "quantity": "0.5", "unitPriceMicros": 15}, {"currency": "EUR", "quantity": "1", "unitPriceMicros": 1}]}`
					record(c.Hour, meter, "JPY", 7, c.Provisional)
					record(c.Hour, meter, "EUR", c.Micros-7, c.Provisional)
				} else {
					record(c.Hour, meter, c.Currency, c.Micros, c.Provisional)
				}
				db.Charge(s, c)
			}
		}
		if credit := -1 - r.Int64N(1e14); r.IntN(3) == 0 {
			db.Correction(s, "2027-01", "2027-02", "EUR", credit)
			record(billingtest.At("2027-02"), "(correction)", "EUR", credit, false)
		}
		parents = append(parents, s.UID)
	}
	return entries
}

// Random selections and groupings must match plain sums over the stored entries.
func TestEveryGroupingAddsUpToTheTotal(t *testing.T) {
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			db, r := billingtest.New(t), rand.New(rand.NewPCG(seed, 0))
			entries := seedEntries(db, r)
			for range 8 {
				checkRandomBill(t, db, r, entries)
			}
		})
	}
}

func checkRandomBill(t *testing.T, db *billingtest.DB, r *rand.Rand, entries []seededEntry) {
	from, to := oneOf(r, "2027-01", "2027-01-30T12", "2027-01-31"), oneOf(r, "2027-02", "2027-02-01T12", "2027-03")
	scope, finalOnly := oneOf(r, "-A", "-n=a", "-n=a-b,c"), r.IntN(3) == 0
	keys := slices.Sorted(maps.Keys(entries[0].keys))
	r.Shuffle(len(keys), func(i, j int) { keys[i], keys[j] = keys[j], keys[i] })
	keys = keys[:1+r.IntN(4)]
	args := []string{"--from", from, "--to", to, scope, fmt.Sprint("--final-only=", finalOnly)}
	t.Log(args, keys)

	total, provisional, groups := bill.Sums{}, bill.Sums{}, map[string]bill.Group{}
	for _, e := range entries {
		visible := scope == "-A" || slices.Contains(strings.Split(scope[len("-n="):], ","), e.keys["namespace"])
		if !visible || e.hour.Before(billingtest.At(from)) || !e.hour.Before(billingtest.At(to)) || finalOnly && e.provisional {
			continue
		}
		id, values := "", map[bill.Key]string{}
		for _, key := range keys {
			id, values[bill.Key(key)] = id+e.keys[key]+"\x00", e.keys[key]
		}
		if groups[id].Total == nil {
			groups[id] = bill.Group{Keys: values, Total: bill.Sums{}}
		}
		groups[id].Total[e.currency] += e.micros
		if total[e.currency] += e.micros; e.provisional {
			provisional[e.currency] += e.micros
		}
	}

	type grouped struct {
		Total       bill.Sums    `json:"total"`
		Provisional bill.Sums    `json:"provisional"`
		Items       []bill.Group `json:"items"`
	}
	want := grouped{Total: total, Provisional: provisional}
	for _, id := range slices.Sorted(maps.Keys(groups)) {
		want.Items = append(want.Items, groups[id])
	}
	out := runPlugin(t, db.DSN, append([]string{"bill", "-ojson", "--by", strings.Join(keys, ",")}, args...)...).wantCode(t, 0)
	wantEqual(t, want, decodeJSON[grouped](t, out.stdout))

	var own, roots bill.Sums
	for _, item := range readBill(t, db, args...).Items {
		if _ = own.AddAll(item.Own); item.ParentUID == nil {
			_ = roots.AddAll(item.Subtree)
		}
	}
	wantEqual(t, total, own)
	wantEqual(t, total, roots)
}
