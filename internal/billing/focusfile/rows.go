package focusfile

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

const maxColumns = 1000

// earlyStart is how long before a UTC month the same month begins in the easternmost time zone.
const earlyStart = 14 * time.Hour

var (
	knownColumns = []string{
		"BillingPeriodStart", "BillingCurrency", "ServiceName", "ChargePeriodStart", "ChargePeriodEnd", "ChargeCategory",
		"ResourceId", "Tags", "BilledCost", "EffectiveCost",
	}

	// identityColumns tell rows apart, together with their resource, service and charge period.
	identityColumns = []string{"BillingAccountId", "SubAccountId", "RegionId", "SkuId", "ChargeClass", "ChargeDescription"}
)

// columnKey ignores the case and the separators in a column's name.
func columnKey(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// A header maps the keys of columns to their positions.
type header map[string]int

// find returns -1 for a column that the file lacks.
func (h header) find(name string) int {
	if i, ok := h[columnKey(name)]; ok {
		return i
	}
	return -1
}

// An adder adds up the rows of one file.
type adder struct {
	options Options
	header  header
	locate  func(error) error // Adds the current row.

	period, currency, service, start, end, category, resource, tags int
	identity                                                        []int

	times                *cache[int64]
	months               *cache[*monthAdder]
	currencies, services *cache[string]
	rules                map[string]*rules
	amounts              amounts

	bill   Bill
	sums   int
	buffer []byte
}

type monthAdder struct {
	*Month
	*rules

	start, end int64
}

// rules are Settings that are bound to the columns of a file.
type rules struct {
	costName string
	cost     int
	excludes []columnExclusion
	tagged   *cache[tagResult]
}

type columnExclusion struct {
	Exclusion

	position int
}

type tagResult struct {
	namespace string
	excluded  bool
}

func newAdder(names []string, o Options, locate func(error) error) (*adder, error) {
	if len(names) > maxColumns {
		return nil, fmt.Errorf("the file has more than %d columns", maxColumns)
	}
	h := header{}
	for i, name := range names {
		if h.find(name) >= 0 && o.reads(name) && columnKey(name) != "" {
			return nil, fmt.Errorf("the file has the column %.40q twice", name)
		}
		h[columnKey(name)] = i
	}
	for _, name := range []string{"BillingPeriodStart", "BillingCurrency", "ServiceName"} {
		if h.find(name) < 0 {
			return nil, fmt.Errorf("the file has no column %s: export the bill in the FOCUS format", name)
		}
	}
	a := &adder{
		options: o, header: h, locate: locate, bill: Bill{}, rules: map[string]*rules{},
		period: h.find("BillingPeriodStart"), currency: h.find("BillingCurrency"), service: h.find("ServiceName"),
		start: h.find("ChargePeriodStart"), end: h.find("ChargePeriodEnd"), category: h.find("ChargeCategory"),
		resource: h.find("ResourceId"), tags: h.find("Tags"),
		times: newCache(parseTime), currencies: newCache(parseCurrency), services: newCache(serviceName),
	}
	a.months = newCache(a.month)
	for _, name := range identityColumns {
		a.identity = append(a.identity, h.find(name))
	}
	return a, nil
}

func (a *adder) month(periodStart string) (*monthAdder, error) {
	seconds, err := parseTime(periodStart)
	if err != nil {
		return nil, fmt.Errorf("BillingPeriodStart: %w", err)
	}
	month := bill.MonthOf(time.Unix(seconds, 0).Add(earlyStart))
	if a.bill[month] == nil {
		a.bill[month] = &Month{Sums: map[Key]*Sum{}}
	}
	if len(a.bill) > maxMonths {
		return nil, fmt.Errorf("the file has more than %d billing months", maxMonths)
	}
	s := a.options.For(month)
	if a.rules[s.String()] == nil {
		if a.rules[s.String()], err = a.bind(s); err != nil {
			return nil, err
		}
	}
	return &monthAdder{Month: a.bill[month], rules: a.rules[s.String()], start: month.Start().Unix(), end: month.End().Unix()}, nil
}

func (a *adder) bind(s Settings) (*rules, error) {
	r := &rules{costName: s.Cost + "Cost", cost: a.header.find(s.Cost + "Cost")}
	if r.cost < 0 {
		return nil, fmt.Errorf("the file has no column %s: export the bill in the FOCUS format", r.costName)
	}
	for _, e := range s.Exclude {
		if e.Column == "" {
			continue
		}
		position := a.header.find(e.Column)
		if position < 0 {
			return nil, fmt.Errorf("the file has no column %q, which an exclusion names", e.Column)
		}
		r.excludes = append(r.excludes, columnExclusion{Exclusion: e, position: position})
	}
	var parser tagParser
	r.tagged = newCache(func(text string) (tagResult, error) {
		tags, err := parser.parse(text)
		result := tagResult{namespace: namespaceName(lookUp(tags, s.NamespaceTag))}
		for _, e := range s.Exclude {
			result.excluded = result.excluded || e.Tag != "" && e.matches(lookUp(tags, e.Tag))
		}
		return result, err
	})
	return r, nil
}

// add adds a row, which has a value for each column.
func (a *adder) add(record []string) error {
	m, err := a.months.get(cell(record, a.period))
	if err != nil {
		return err
	}
	start, end, err := a.chargePeriod(record, m)
	if err != nil {
		return err
	}
	key, err := a.key(record, m.rules)
	if err != nil {
		return err
	}
	key.FirstDay = int32(start / secondsPerDay)                      //nolint:gosec // parseTime limits the year.
	key.EndDay = max(int32((end-1)/secondsPerDay), key.FirstDay) + 1 //nolint:gosec // As above.
	row := Sum{Rows: 1}
	if row.Amount, err = a.amounts.parse(cell(record, m.cost), a.locate); err != nil {
		return fmt.Errorf("%s: %w", m.costName, err)
	}
	if a.category < 0 || strings.EqualFold(cell(record, a.category), "usage") {
		row.Usage = row.Amount
		m.usageEnd = max(m.usageEnd, end)
		if end-start <= secondsPerDay {
			m.shortUsageEnd = max(m.shortUsageEnd, end)
		}
	}
	row.Digest = a.hash(record, &key, &row, start, end)
	if cell(record, a.resource) != "" {
		m.Named++
	}
	return a.count(m.Month, &key, &row)
}

// chargePeriod defaults to the billing month.
func (a *adder) chargePeriod(record []string, m *monthAdder) (start, end int64, err error) {
	start = m.start
	if text := cell(record, a.start); text != "" {
		if start, err = a.times.get(text); err != nil {
			return 0, 0, fmt.Errorf("ChargePeriodStart: %w", err)
		}
	}
	end = max(start, m.end)
	if text := cell(record, a.end); text != "" {
		if end, err = a.times.get(text); err != nil {
			return 0, 0, fmt.Errorf("ChargePeriodEnd: %w", err)
		}
	}
	if end < start {
		return 0, 0, errors.New("ChargePeriodEnd is before ChargePeriodStart")
	}
	return start, end, nil
}

func (a *adder) key(record []string, r *rules) (key Key, err error) {
	if key.Currency, err = a.currencies.get(cell(record, a.currency)); err != nil {
		return key, fmt.Errorf("BillingCurrency: %w", err)
	}
	if key.Service, err = a.services.get(cell(record, a.service)); err != nil {
		return key, err
	}
	tagged, err := r.tagged.get(cell(record, a.tags))
	if err != nil {
		return key, err
	}
	key.Namespace = tagged.namespace
	key.Excluded = tagged.excluded
	for i := range r.excludes {
		e := &r.excludes[i]
		key.Excluded = key.Excluded || e.matches(cell(record, e.position))
	}
	return key, nil
}

// hash identifies a row across formats and deliveries.
func (a *adder) hash(record []string, key *Key, row *Sum, start, end int64) int64 {
	b := binary.AppendVarint(binary.AppendVarint(a.buffer[:0], start), end)
	for _, column := range a.identity {
		b = append(append(b, cell(record, column)...), 0)
	}
	resource := cell(record, a.resource)
	b = append(append(append(b, key.Service...), 0), resource...)
	identity := len(b)
	b = row.Amount.Append(append(append(b, key.Namespace...), 0))
	if resource == "" { // The other columns are too few to tell rows apart.
		identity = len(b)
	}
	a.buffer = b
	return hashRow(b[:identity], b[identity:])
}

func (a *adder) count(m *Month, key *Key, row *Sum) error {
	sum := m.Sums[*key]
	if sum == nil {
		a.sums++
		if a.sums > MaxSums {
			return errTooManySums
		}
		sum = &Sum{}
		m.Sums[*key] = sum
	}
	sum.add(row)
	m.Rows++
	if key.Namespace != "" {
		m.Tagged++
	}
	m.Ends = row.Digest
	if row.Amount.Sign() != 0 {
		m.sample(row.Digest)
	}
	return nil
}

func (a *adder) finish() (Bill, error) {
	if err := a.amounts.finish(); err != nil {
		return nil, err
	}
	for _, m := range a.bill {
		m.flushSample()
	}
	return a.bill, nil
}
