package bill

import (
	"cmp"
	"encoding/json"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

const (
	secondsPerDay = 24 * 60 * 60

	// minMerge is the number of cells below which merging saves too little memory.
	minMerge = 1 << 14
)

// A Group is one row of a grouped bill, such as the total for tenant acme and meter cpuHour.
type Group struct {
	Keys     map[Key]string `json:"keys"`
	Total    Sums           `json:"total"`
	Forecast *Sums          `json:"forecast,omitempty"` // Nil unless a forecast was requested.
}

// A Grouping adds up billed amounts (entries) by keys, like SQL's GROUP BY. A month by
// Subscription, meter and day can have a million groups, so it stores compact cells and
// builds each Group on demand.
type Grouping struct {
	keys     []Key
	resolved []resolvedKey // By the position of the key.

	bySource, byOrigin bool

	total Sums
	names map[string]string

	hasForecast bool

	// The sums of all positive and all negative entries. If neither overflows, no group does.
	debits, credits Sums

	cells  []cell
	merged int // len(cells) after the last merge.

	// A cohort is the set of stored Subscription versions that the keys do not tell apart,
	// such as all those of one tenant. cohorts holds one representative of each.
	cohorts        []*Version
	cohortOf       map[*Version]int32
	cohortByValues map[string]int32

	words     []string // Sources and currencies.
	wordIndex map[string]int32

	origins     []Origin // The first is the zero Origin.
	originIndex map[Origin]int32
}

// A cell is an amount of one group and currency. Fields of unused keys are constant.
type cell struct {
	cohort, day     int32
	meter, currency int32 // Indexes of words.
	origin          int32
	amount          Micros
	forecast        Micros
}

// NewGrouping returns an empty Grouping.
func NewGrouping(keys []Key) *Grouping {
	resolved := make([]resolvedKey, len(keys))
	for i, key := range keys {
		resolved[i] = key.resolve()
	}
	return &Grouping{
		keys: keys, resolved: resolved, bySource: BySource(keys), byOrigin: ByOrigin(keys),
		names: map[string]string{}, cohortOf: map[*Version]int32{}, cohortByValues: map[string]int32{}, wordIndex: map[string]int32{},
		origins: []Origin{{}}, originIndex: map[Origin]int32{},
	}
}

// Add adds an entry to its group, or returns money.ErrOverflow. It keeps e.Version,
// which must not change afterwards.
func (g *Grouping) Add(e Entry) error {
	if err := g.add(e, false); err != nil {
		return err
	}
	return g.total.Add(e.Currency, e.Amount)
}

// AddForecast is Add for the group's forecast. After the first call, every group has one.
func (g *Grouping) AddForecast(e Entry) error {
	g.hasForecast = true
	return g.add(e, true)
}

func (g *Grouping) add(e Entry, forecast bool) error {
	bound := &g.debits
	if e.Amount < 0 {
		bound = &g.credits
	}
	if err := bound.Add(e.Currency, e.Amount); err != nil {
		return err
	}
	c := cell{cohort: g.cohort(e.Version), currency: g.word(e.Currency), amount: e.Amount}
	if forecast {
		c.amount = 0
		c.forecast = e.Amount
	}
	if g.bySource {
		c.meter = g.word(string(g.source(e)))
	}
	if slices.Contains(g.keys, ByDay) {
		c.day = int32(e.Time.Unix() / secondsPerDay) //nolint:gosec // Years have four digits.
	} else if slices.Contains(g.keys, ByMonth) {
		c.day = int32(MonthOf(e.Time).Start().Unix() / secondsPerDay) //nolint:gosec // As above.
	}
	if g.byOrigin {
		c.origin = g.origin(e.Origin)
	}
	g.cells = append(g.cells, c)
	if len(g.cells) > max(minMerge, 2*g.merged) {
		g.merge()
	}
	return nil
}

// source returns the parts of an entry's source that the keys select.
func (g *Grouping) source(e Entry) meter.Name {
	source := meter.Name(e.Meter)
	if source == "" && e.Kind != "" {
		source = meter.Name("(" + e.Kind + ")")
	}
	switch {
	case !slices.Contains(g.keys, ByClass):
		return source.Meter()
	case !slices.Contains(g.keys, ByMeter):
		return meter.Name("").WithClass(source.Class())
	}
	return source
}

func (g *Grouping) cohort(v *Version) int32 {
	if cohort, known := g.cohortOf[v]; known {
		return cohort
	}
	values := v.Cohort(g.keys)
	cohort, known := g.cohortByValues[values]
	if !known {
		cohort = int32(len(g.cohorts)) //nolint:gosec // Memory runs out first.
		g.cohorts = append(g.cohorts, v)
		g.cohortByValues[values] = cohort
	}
	g.cohortOf[v] = cohort
	if v.wholeAccount() {
		g.names[AccountLabel(v.Account)] = AccountLabel(v.Account)
	} else {
		g.names[v.UID] = v.Namespace + "/" + v.Name
	}
	return cohort
}

func (g *Grouping) word(text string) int32 {
	i, known := g.wordIndex[text]
	if !known {
		i = int32(len(g.words)) //nolint:gosec // Memory runs out first.
		g.words = append(g.words, text)
		g.wordIndex[text] = i
	}
	return i
}

func (g *Grouping) origin(o Origin) int32 {
	if !slices.Contains(g.keys, ByWorkload) {
		o.Workload = ""
	}
	i, known := g.originIndex[o]
	if !known {
		i = int32(len(g.origins)) //nolint:gosec // Memory runs out first.
		g.origins = append(g.origins, o)
		g.originIndex[o] = i
	}
	return i
}

// merge leaves one cell per group and currency.
func (g *Grouping) merge() {
	compare := func(a, b cell) int {
		return int(cmp.Or(a.day-b.day, a.cohort-b.cohort, a.meter-b.meter, a.origin-b.origin, a.currency-b.currency))
	}
	slices.SortFunc(g.cells, compare)
	kept := g.cells[:0]
	for _, c := range g.cells {
		if last := len(kept) - 1; last >= 0 && compare(kept[last], c) == 0 {
			kept[last].amount += c.amount
			kept[last].forecast += c.forecast
		} else {
			kept = append(kept, c)
		}
	}
	g.cells = kept
	g.merged = len(kept)
}

// Groups returns the groups, sorted bytewise by their values in the order of the keys.
func (g *Grouping) Groups() iter.Seq[Group] {
	slices.SortFunc(g.cells, g.compare)
	return func(yield func(Group) bool) {
		for rest := g.cells; len(rest) > 0; {
			first := rest[0]
			group := Group{Keys: make(map[Key]string, len(g.keys))}
			for i, key := range g.keys {
				group.Keys[key] = g.value(first, &g.resolved[i])
			}
			var forecast Sums
			for ; len(rest) > 0 && g.compare(first, rest[0]) == 0; rest = rest[1:] {
				currency := g.words[rest[0].currency]
				// Bounded by debits and credits.
				_ = group.Total.Add(currency, rest[0].amount)
				_ = forecast.Add(currency, rest[0].forecast)
			}
			if g.hasForecast {
				group.Forecast = new(forecast)
			}
			if !yield(group) {
				return
			}
		}
	}
}

// Name returns NAMESPACE/NAME for the uid of a Subscription with entries, and an [AccountLabel] as it is.
func (g *Grouping) Name(uid string) string { return g.names[uid] }

// MarshalJSON writes the list of groups.
func (g *Grouping) MarshalJSON() ([]byte, error) {
	return json.Marshal(slices.AppendSeq([]Group{}, g.Groups()))
}

func (g *Grouping) value(c cell, key *resolvedKey) string {
	return key.valueOf(Entry{
		Version: g.cohorts[c.cohort], Meter: g.words[c.meter], Time: time.Unix(int64(c.day)*secondsPerDay, 0), Origin: g.origins[c.origin],
	})
}

func (g *Grouping) compare(a, b cell) int {
	for i := range g.resolved {
		if order := g.compareBy(&g.resolved[i], a, b); order != 0 {
			return order
		}
	}
	return 0
}

func (g *Grouping) compareBy(key *resolvedKey, a, b cell) int {
	switch {
	case key.key == ByDay:
		return cmp.Compare(a.day, b.day)
	case key.key == ByMonth:
		return cmp.Compare(monthOfDay(a.day), monthOfDay(b.day))
	case key.part == versionPart && a.cohort == b.cohort, key.part == sourcePart && a.meter == b.meter:
		return 0
	}
	return strings.Compare(g.value(a, key), g.value(b, key))
}

func monthOfDay(day int32) Month { return MonthOf(time.Unix(int64(day)*secondsPerDay, 0)) }
