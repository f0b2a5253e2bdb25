package reference

import (
	"cmp"
	"slices"
	"time"
)

// FeeMeter is the name under which a fee is billed.
const FeeMeter = "subscription"

// A History is what happened in a cluster. It keeps no amounts: Owed computes a month from
// scratch at the prices that apply after all re-ratings, as if they had always applied.
type History struct {
	Records []*Record
	Hours   map[time.Time]*Hour // Those whose allocations are final.
	Waived  map[time.Time]bool  // The months whose idle shares were reversed.

	reratings []*Rerating // Oldest first.
}

// An Hour holds a cluster's usage and idle cost.
type Hour struct {
	Rows []Allocation
	Book *PriceBook
	Idle map[string]IdleCost // By meter. Nil until it is collected.
}

// An IdleCost is what OpenCost reported for one meter.
type IdleCost struct {
	Micros    int64
	Currency  string
	Rate      int64 // The rate that OpenCost had.
	OwnPrices bool  // OpenCost did not use a PriceBook.
}

// An Offering is the pricing of an Offering, in the cluster or in a re-rating's file.
type Offering struct {
	Name        string
	Fee         *Fee // Its period is at least an hour, and a re-rating keeps it.
	FeeCurrency string
	Meters      []Meter
	ShareIdle   *bool
}

// A Record is a Subscription, including its restored copies.
type Record struct {
	UID, Namespace         string
	Account                string // The uid of the owner's first namespace.
	Offering               Offering
	Sources                []Source
	Activated, Deactivated time.Time

	runs []run
}

// A run made the charges before until final, while the active PriceBook had currency.
type run struct {
	until    time.Time
	currency string
}

// Finalize records that a charge run made the hours before until final, and the currency of
// the active PriceBook at that time.
func (r *Record) Finalize(until time.Time, currency string) {
	if until.After(r.Final()) {
		r.runs = append(r.runs, run{until, currency})
	}
}

// Final returns the end of the final hours.
func (r *Record) Final() time.Time {
	if len(r.runs) == 0 {
		return time.Time{}
	}
	return r.runs[len(r.runs)-1].until
}

func (r *Record) subscription(fee *Fee) Subscription {
	return Subscription{Fee: fee, Sources: r.Sources, Activated: r.Activated, Deactivated: r.Deactivated}
}

// A Rerating is a price file and a selection.
type Rerating struct {
	Book      *PriceBook
	Offerings []Offering

	From, To       time.Time
	Meters         []string // Empty selects all, like the next two.
	UID, Namespace string

	final map[*Record]time.Time // When it was booked.
}

// Rerate applies r to the hours that are final now.
func (h *History) Rerate(r *Rerating) {
	r.final = map[*Record]time.Time{}
	for _, record := range h.Records {
		r.final[record] = record.Final()
	}
	h.reratings = append(h.reratings, r)
}

// Reverse undoes r, which must be the latest re-rating of its month.
func (h *History) Reverse(r *Rerating) {
	h.reratings = slices.DeleteFunc(h.reratings, func(other *Rerating) bool { return other == r })
}

func (r *Rerating) selects(record *Record, hour time.Time, meter string) bool {
	return !hour.Before(r.From) && hour.Before(r.To) && hour.Before(r.final[record]) &&
		(len(r.Meters) == 0 || slices.Contains(r.Meters, meter)) &&
		cmp.Or(r.UID, record.UID) == record.UID && cmp.Or(r.Namespace, record.Namespace) == record.Namespace
}

// offeringFor returns the record's Offering from the file, if r selects the hour and meter.
func (r *Rerating) offeringFor(record *Record, hour time.Time, meter string) (Offering, bool) {
	i := slices.IndexFunc(r.Offerings, func(o Offering) bool { return o.Name == record.Offering.Name })
	if i < 0 || !r.selects(record, hour, meter) {
		return Offering{}, false
	}
	return r.Offerings[i], true
}

// feeAt returns the fee of a final hour after all re-ratings, or nil, and its currency.
func (h *History) feeAt(record *Record, hour time.Time) (*Fee, string) {
	finalized := record.runs[slices.IndexFunc(record.runs, func(r run) bool { return hour.Before(r.until) })]
	fee := record.Offering.Fee
	currency := cmp.Or(record.Offering.FeeCurrency, finalized.currency)
	for _, r := range h.reratings {
		if o, ok := r.offeringFor(record, hour, FeeMeter); ok && (o.Fee != nil || len(r.Meters) > 0) {
			fee = o.Fee
			currency = cmp.Or(o.FeeCurrency, currency)
		}
	}
	return fee, currency
}

// A price holds the terms of one meter in one hour.
type price struct {
	meter     *Meter     // Nil if the Offering lacks it.
	book      *PriceBook // The source of the rate and the currency.
	shareIdle bool
}

// priceAt returns a meter's terms after all re-ratings.
func (h *History) priceAt(record *Record, hour time.Time, meter string) price {
	p := price{book: h.Hours[hour].Book}
	p.apply(record.Offering, meter, true)
	for _, r := range h.reratings {
		if o, ok := r.offeringFor(record, hour, meter); ok {
			p.apply(o, meter, len(r.Meters) > 0)
		}
		if r.Book != nil && r.selects(record, hour, meter) {
			if _, listed := r.Book.Rates[meter]; listed {
				p.book = r.Book
			}
		}
	}
	return p
}

// apply takes what o has. It removes an omitted meter only if that was named.
func (p *price) apply(o Offering, meter string, named bool) {
	if i := slices.IndexFunc(o.Meters, func(m Meter) bool { return m.Name == meter }); i >= 0 {
		p.meter = &o.Meters[i]
	} else if named {
		p.meter = nil
	}
	if o.ShareIdle != nil {
		p.shareIdle = *o.ShareIdle
	}
}
