package chargerun_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

var monthSeeds = flag.Uint64("month-seeds", 100, "the number of seeds of TestConformanceRandomMonths")

// TestRandomMonths plays the hours around two month ends with the real charge run, rerate,
// close, bill, verify, export and retention, and compares all statements with the reference.
// Its seeds are chosen so that every kind of event occurs.
func TestRandomMonths(t *testing.T) { playSeeds(t, 44, 47, 51, 83) }

func TestConformanceRandomMonths(t *testing.T) {
	var seeds []uint64
	for seed := range *monthSeeds {
		seeds = append(seeds, seed+1)
	}
	playSeeds(t, seeds...)
}

// monthEvents must all occur, or the seeds check less than they claim.
var monthEvents = []string{
	"rate change", "currency change", "charge outage", "collection outage", "lost hour",
	"restore by status", "restore by label", "restore by annotation", "restore in place", "subscription after a restore", "new owner", "vanished", "whole month",
	"late charges", "late idle cost", "idle cost after the close", "own prices",
	"rerate PriceBook", "rerate Offering", "rerate meters", "rerate hours", "rerate Subscription", "rerate namespace",
	"rerate open month", "rerate closed month", "rerate again", "rerate without data", "reversal", "idle reversal",
	"allocations dropped", "charges dropped", "mistyped rates", "mistyped Offering",
	"share by Usage", "share by Request", "share by Max", "idle hour without usage", "complete month", "incomplete month",
}

// playSeeds plays every fourth seed twice, at the right prices and at wrong ones that are
// re-rated, and the others with random re-ratings.
func playSeeds(t *testing.T, seeds ...uint64) {
	counts, played := map[string]int{}, 0
	for _, seed := range seeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			own := map[string]int{}
			defer func() {
				t.Logf("events: %v", own)
				for event, n := range own {
					counts[event] += n
				}
			}()
			played++
			if seed%4 != 0 {
				newPlay(t, seed, randomReratings, own).run()
				return
			}
			right, corrected := newPlay(t, seed, rightPrices, map[string]int{}), newPlay(t, seed, wrongPrices, own)
			right.run()
			corrected.run()
			corrected.wantTotalsOf(right)
		})
	}
	t.Logf("all events: %v", counts)
	for _, event := range monthEvents {
		if counts[event] == 0 && played == len(seeds) && !t.Failed() {
			t.Errorf("no seed had the event %q", event)
		}
	}
}

type playMode int

const (
	randomReratings playMode = iota
	rightPrices
	wrongPrices // The same events as with rightPrices.
)

// A play applies the same random events to the provider and to the reference. It stands in
// for the controller and the allocation run.
type play struct {
	*scenario

	mode   playMode
	dice   dice
	typos  dice // Separate, so that mistakes do not change the events.
	counts map[string]int
	steps  []string
	now    time.Time
	uids   int

	history reference.History
	cluster *syntheticAPI
	api     client.Client
	store   *store.Store

	offerings  []intended[reference.Offering]
	book       intended[*reference.PriceBook]
	bookIDs    map[*reference.PriceBook]int64
	namespaces []*tenantNamespace
	subs       []*playedSubscription

	provisional []collectedHour
	mistyped    []collectedHour
	idlePending []time.Time

	open       time.Time // The first open month.
	reratings  map[time.Time][]bookedRerating
	statements []statement.Statement
}

// intended holds a price as it was meant, and as the cluster has it.
type intended[T any] struct{ right, typed T }

// December is more than the shortest retention period before the second month end.
var firstMonth = at("2026-12-01T00:00:00Z")

func newPlay(t *testing.T, seed uint64, mode playMode, counts map[string]int) *play {
	p := &play{
		scenario: &scenario{T: t, db: pgtest.Database(t), cluster: "synthetic"},
		mode:     mode, counts: counts, open: firstMonth,
		dice: dice{rand.New(rand.NewPCG(seed, 0))}, typos: dice{rand.New(rand.NewPCG(seed, 1))},
		history: reference.History{Hours: map[time.Time]*reference.Hour{}, Waived: map[time.Time]bool{}},
		cluster: &syntheticAPI{}, bookIDs: map[*reference.PriceBook]int64{}, reratings: map[time.Time][]bookedRerating{},
	}
	p.api = p.cluster.client()
	p.store = &store.Store{Pool: p.db.Pool, ClusterID: "synthetic", Aggregation: aggregation}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("what happened:\n%s", strings.Join(p.steps, "\n"))
		}
	})
	return p
}

// note counts an event and describes it for the report of a failure.
func (p *play) note(event string, details ...any) {
	p.counts[event]++
	p.steps = append(p.steps, strings.TrimSpace(fmt.Sprintln(append([]any{p.now.Format("01-02 15h"), event}, details...)...)))
}

func (p *play) newUID() string {
	p.uids++
	return fmt.Sprintf("00000000-0000-4000-8000-%012d", p.uids)
}

func (p *play) run() {
	p.setUp()
	ends := 2
	if p.mode != randomReratings {
		ends = 1 // Two plays then take as long as one.
	}
	for month := 1; month <= ends; month++ {
		p.playMonthEnd(firstMonth.AddDate(0, month, 0), month == ends)
	}
	// The last month bills only corrections and what came late.
	for month := ends + 1; month <= ends+2; month++ {
		p.now = firstMonth.AddDate(0, month, 0)
		for !p.open.AddDate(0, 1, 0).After(p.now) {
			p.correct()
			p.closeNext()
			p.retain()
		}
	}
	p.checkAudit(bill.MonthOf(p.open))
	for month := firstMonth; month.Before(p.open); month = month.AddDate(0, 1, 0) {
		p.checkExport(month)
	}
}

// playMonthEnd plays a few hours on either side of end. Nothing runs between two month ends.
func (p *play) playMonthEnd(end time.Time, last bool) {
	p.now = end.Add(-time.Duration(3+p.dice.IntN(2)) * time.Hour)
	for range 4 {
		p.subscribe(pick(p.dice, p.namespaces), p.now.Add(p.dice.quarters(0, 2)))
	}
	for stop := end.Add(3 * time.Hour); p.now.Before(stop); {
		p.changePrices()
		p.now = p.now.Add(time.Hour)
		p.collect(p.now.Add(-time.Hour))
		charged := !p.dice.oneIn(4)
		if charged {
			p.charge()
		} else {
			p.note("charge outage")
		}
		if p.dice.oneIn(2) {
			p.correct()
		}
		if !p.open.AddDate(0, 1, 0).After(p.now) && p.dice.oneIn(4) {
			p.closeNext()
			p.retain()
		}
		if p.now.Before(stop) {
			p.changeTenants(charged)
		}
	}
	p.windDown(!last && p.dice.oneIn(6))
	p.correctMistakes()
}

// windDown makes all usage final. It deletes the Subscriptions, because charging a whole month is
// slow, but may keep those without hourly fees.
func (p *play) windDown(keep bool) {
	p.finishCollection()
	for _, s := range p.subs {
		if fee := s.Offering.Fee; keep && s.active() && (fee == nil || !strings.HasSuffix(fee.Period, "h")) {
			p.note("whole month", s.UID)
		} else if s.active() {
			p.deactivate(s, p.now.Add(p.dice.quarters(1, 4)))
		}
	}
	p.now = p.now.Add(time.Hour)
	p.charge()
	for _, s := range p.subs {
		if !s.Deactivated.IsZero() {
			s.removed = p.now
		}
	}
	p.now = p.now.Add(playedGrace)
	p.charge()
	for _, n := range p.namespaces {
		if n.lost {
			p.recreate(n, p.now)
		}
	}
}

type dice struct{ *rand.Rand }

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

// quarters returns from low to high quarters of an hour. With those, and quantities of two
// decimals, the stored quantities are exact, so amounts can be compared to the micro.
func (d dice) quarters(low, high int) time.Duration {
	return time.Duration(low+d.IntN(high-low+1)) * 15 * time.Minute
}

func pick[T any](d dice, from []T) T { return from[d.IntN(len(from))] }

var (
	playedMeters = []string{"cpuHour", "gpuHour", "ramGbHour", "pvGbHour"}
	idleMeters   = playedMeters[:3]
	currencies   = []string{"EUR", "USD", "JPY"}
)

// book returns rates of which a few are missing or zero.
func (d dice) book(currency string) *reference.PriceBook {
	b := &reference.PriceBook{Currency: currency, Rates: map[string]int64{}}
	for _, m := range playedMeters {
		switch n := d.IntN(12); {
		case n == 0 && m != "cpuHour":
		case n == 1:
			b.Rates[m] = 0
		default:
			b.Rates[m] = 1000 + d.Int64N(3_000_000)
		}
	}
	return b
}

func (d dice) meter(name string) reference.Meter {
	m := reference.Meter{Name: name}
	switch d.IntN(3) {
	case 0:
		m.Absolute = new(1 + d.Int64N(100_000))
	case 1:
		m.Factor = new(500 + d.Int64N(1500))
	}
	if slices.Contains(idleMeters, name) {
		m.Basis = pick(d, []string{"", "Request", "Max"})
	}
	return m
}

// meters returns each meter with a probability of quarters in four.
func (d dice) meters(quarters int) (meters []reference.Meter) {
	for _, name := range playedMeters {
		if d.IntN(4) < quarters {
			meters = append(meters, d.meter(name))
		}
	}
	return meters
}

func (d dice) repriced(f reference.Fee) *reference.Fee {
	f.Price = 1 + d.Int64N(50_000_000)
	return &f
}

func (p *play) setUp() {
	d := p.dice
	fees := []reference.Fee{
		{Alignment: "ActivatedAt", Period: "1h"},
		{Alignment: "HourBoundary", Period: "2h"},
		{Alignment: "DayBoundary", Period: "1d"},
		{Alignment: "MonthBoundary", Period: "1mo"},
	}
	for i, quarters := range []int{4, 3, 3, 2, 0} {
		o := reference.Offering{Name: fmt.Sprint("plan-", i), Meters: d.meters(quarters)}
		if i < 3 && len(o.Meters) > 0 && o.Meters[0].Name != "pvGbHour" {
			o.ShareIdle = new(true)
		}
		if len(o.Meters) == 0 || d.oneIn(2) {
			o.Fee = d.repriced(pick(d, fees))
			// A fee that follows a mistyped currency would need an Offering to correct it.
			if d.oneIn(2) || p.mode != randomReratings {
				o.FeeCurrency = pick(d, currencies)
			}
		}
		typed := p.mistypeOffering(o)
		p.offerings = append(p.offerings, intended[reference.Offering]{o, typed})
		p.cluster.addOffering(o.Name, offeringSpec(typed))
		p.steps = append(p.steps, priceFile(nil, []reference.Offering{typed}))
	}
	for _, name := range []string{"red", "green", "blue"} {
		uid := p.newUID()
		p.namespaces = append(p.namespaces, &tenantNamespace{name: name, uid: uid, account: uid})
	}
	p.activate(d.book("EUR"))
}

func offeringSpec(o reference.Offering) v1alpha1.OfferingSpec {
	spec := specOf(reference.Subscription{Fee: o.Fee, Meters: o.Meters})
	spec.Pricing.ShareIdle = o.ShareIdle
	if o.Fee != nil {
		spec.Pricing.SubscriptionFee.Currency = o.FeeCurrency
	}
	return spec
}

func (p *play) changePrices() {
	switch current := p.book.right; p.dice.IntN(8) {
	case 0, 1:
		p.activate(p.dice.book(current.Currency))
		p.note("rate change", *p.book.typed)
	case 2:
		other := currencies[(slices.Index(currencies, current.Currency)+1)%len(currencies)]
		p.activate(&reference.PriceBook{Currency: other, Rates: maps.Clone(current.Rates)})
		p.note("currency change", *p.book.typed)
	}
}

func (p *play) activate(b *reference.PriceBook) {
	typed := p.mistypeBook(b)
	p.book, p.bookIDs[typed] = intended[*reference.PriceBook]{b, typed}, p.storeReferenceRates(typed)
	p.cluster.books = []v1alpha1.PriceBook{{Spec: v1alpha1.PriceBookSpec{Currency: typed.Currency}}}
	p.cluster.books[0].Status.Active = true
}
