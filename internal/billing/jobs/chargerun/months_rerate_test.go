package chargerun_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

type bookedRerating struct {
	*reference.Rerating

	id string
}

func (p *play) booking() statements.Booking {
	return statements.Booking{ID: fmt.Sprint("booking-", len(p.steps)), Reason: "Wrong price", Now: p.now}
}

// correct books a few random re-ratings or reversals for one month.
func (p *play) correct() {
	if p.mode != randomReratings {
		return
	}
	d := p.dice
	hours := slices.SortedFunc(maps.Keys(p.history.Hours), time.Time.Compare)
	recorded := slices.DeleteFunc(slices.Clone(p.subs), func(s *playedSubscription) bool { return s.Final().IsZero() })
	if len(hours) == 0 || len(recorded) == 0 {
		return
	}
	hour := pick(d, hours)
	for range 1 + d.IntN(2) {
		switch d.IntN(9) {
		case 0, 1:
			p.reverseLatest(bill.MonthOf(hour).Start())
		case 2:
			p.reverseIdle(bill.MonthOf(hour))
		default:
			p.rerate(p.randomRerating(hour, pick(d, recorded)))
		}
	}
}

// randomRerating returns a re-rating that may be narrowed to hour and to s.
func (p *play) randomRerating(hour time.Time, s *playedSubscription) *reference.Rerating {
	d, month := p.dice, bill.MonthOf(hour)
	r := &reference.Rerating{From: month.Start(), To: month.End()}
	var named []string
	kind := d.IntN(5)
	if kind <= 2 {
		r.Book = d.book(pick(d, []string{p.history.Hours[hour].Book.Currency, p.book.typed.Currency, "USD"}))
		delete(r.Book.Rates, pick(d, playedMeters[1:]))
		named = slices.Sorted(maps.Keys(r.Book.Rates))
	}
	if kind >= 2 {
		o := reference.Offering{Name: s.Offering.Name, Meters: d.meters(d.IntN(4))}
		if fee := s.Offering.Fee; fee != nil && (len(o.Meters) == 0 || d.oneIn(2)) {
			o.Fee, o.FeeCurrency = d.repriced(*fee), pick(d, []string{"", "", "USD"})
		}
		if len(o.Meters) > 0 && o.Meters[0].Name != "pvGbHour" && d.oneIn(2) {
			o.ShareIdle = new(!d.oneIn(3))
		}
		r.Offerings, named = []reference.Offering{o}, append([]string{reference.FeeMeter}, playedMeters...)
	}
	if d.oneIn(3) {
		r.Meters = []string{pick(d, named), pick(d, named)}
	}
	if d.oneIn(3) {
		r.From = slices.MaxFunc([]time.Time{month.Start(), hour.Add(-time.Duration(d.IntN(2)) * time.Hour)}, time.Time.Compare)
		r.To = slices.MinFunc([]time.Time{month.End(), hour.Add(time.Duration(1+d.IntN(2)) * time.Hour)}, time.Time.Compare)
	}
	switch d.IntN(5) {
	case 0:
		r.UID = s.UID
	case 1:
		r.Namespace = s.Namespace
	}
	return r
}

// priceFile returns the manifests that an operator would pass to rerate.
func priceFile(book *reference.PriceBook, offerings []reference.Offering) string {
	var manifests []string
	add := func(kind, name string, spec any) {
		text, err := json.Marshal(spec)
		if err != nil {
			panic(err)
		}
		manifests = append(manifests, fmt.Sprintf("{apiVersion: finops.stakater.com/v1alpha1, kind: %s, metadata: {namespace: catalogue, name: %s}, spec: %s}", kind, name, text))
	}
	if book != nil {
		rates := map[string]string{}
		for meter, micros := range book.Rates {
			rates[meter] = fmt.Sprintf("%d.%06d", micros/1e6, micros%1e6)
		}
		add("PriceBook", "tariff", map[string]any{"currency": book.Currency, "valuationMode": "currency", "rates": rates})
	}
	for _, o := range offerings {
		add("Offering", o.Name, offeringSpec(o))
	}
	return "---\n" + strings.Join(manifests, "\n---\n")
}

func (p *play) rerate(r *reference.Rerating) {
	p.Helper()
	month, file := bill.MonthOf(r.From), priceFile(r.Book, r.Offerings)
	prices, err := whatif.ParsePrices([]byte(file))
	p.must(err)
	q := statements.RerateRequest{
		Booking: p.booking(), Month: month, Hours: bill.Period{From: r.From, To: r.To}, Meters: r.Meters, Prices: prices, Subscription: r.UID, MaxAmount: 1e15,
	}
	if r.Namespace != "" {
		q.Scope = store.Scope{Namespaces: []string{r.Namespace}}
	}
	p.note("rerate", q.ID, q.Hours, r.Meters, r.UID, r.Namespace, file)
	result, err := statements.Rerate(p.Context(), p.store, q)
	if refusal, ok := errors.AsType[*bill.RefusalError](err); ok && p.lacksData(refusal.Blockers[0].Reason, r) {
		p.note("rerate without data")
		return
	}
	p.must(err)

	before := p.history.Owed(month.Start()).Amounts
	p.history.Rerate(r)
	closed := month.Start().Before(p.open)
	p.checkRerating(result, before, p.history.Owed(month.Start()).Amounts, closed)
	if !result.Created {
		p.history.Reverse(r)
		p.note("rerate without effect")
		return
	}
	for event, occurred := range map[string]bool{
		"PriceBook": r.Book != nil, "Offering": r.Offerings != nil, "meters": r.Meters != nil, "hours": q.Hours != month.Period(),
		"Subscription": r.UID != "", "namespace": r.Namespace != "", "open month": !closed, "closed month": closed, "again": len(p.reratings[month.Start()]) > 0,
	} {
		if occurred {
			p.counts["rerate "+event]++
		}
	}
	p.reratings[month.Start()] = append(p.reratings[month.Start()], bookedRerating{r, q.ID})
}

// lacksData reports whether the cause of a refusal exists.
func (p *play) lacksData(reason string, r *reference.Rerating) bool {
	if reason == whatif.ReasonUsageNotFinal {
		return len(p.provisional) > 0 && p.provisional[0].start.Before(r.To) && len(r.Offerings) > 0
	}
	return reason == bill.ReasonDataDropped && (p.dropped("subscription_charges", r.From) || p.dropped("provider_allocations", r.From))
}

// reverseLatest reverses a month's latest re-rating. The manual promises no total for another
// order, nor that idle shares follow once the charges are dropped.
func (p *play) reverseLatest(month time.Time) {
	p.Helper()
	booked := p.reratings[month]
	if len(booked) == 0 || p.dropped("subscription_charges", month) {
		return
	}
	latest := booked[len(booked)-1]
	_, err := statements.Reverse(p.Context(), p.store, statements.ReverseRequest{Booking: p.booking(), Reverses: latest.id})
	p.note("reversal", latest.id)
	p.must(err)
	p.history.Reverse(latest.Rerating)
	p.reratings[month] = booked[:len(booked)-1]
}

func (p *play) reverseIdle(month bill.Month) {
	p.Helper()
	id := "idle:" + month.String()
	if len(p.history.Owed(month.Start()).Shares) == 0 || !slices.ContainsFunc(p.statements, func(s statement.Statement) bool {
		return slices.ContainsFunc(s.Lines, func(l statement.Line) bool { return string(l.AdjustmentID) == id && l.Period == month })
	}) {
		return
	}
	_, err := statements.Reverse(p.Context(), p.store, statements.ReverseRequest{Booking: p.booking(), Reverses: id})
	p.note("idle reversal", id)
	p.must(err)
	p.history.Waived[month.Start()] = true
}

// mistypeBook misplaces the decimal point of some rates, and may name another currency.
func (p *play) mistypeBook(right *reference.PriceBook) *reference.PriceBook {
	if p.mode != wrongPrices || p.typos.oneIn(3) {
		return right
	}
	typed := &reference.PriceBook{Currency: pick(p.typos, []string{right.Currency, right.Currency, "CHF"}), Rates: maps.Clone(right.Rates)}
	for _, meter := range playedMeters {
		if rate, ok := typed.Rates[meter]; ok {
			typed.Rates[meter] = pick(p.typos, []int64{rate, rate * 100, rate / 10})
		}
	}
	return typed
}

// mistypeOffering changes the fee, the margins and the bases.
func (p *play) mistypeOffering(o reference.Offering) reference.Offering {
	if p.mode != wrongPrices {
		return o
	}
	if o.Fee != nil {
		o.Fee = p.typos.repriced(*o.Fee)
	}
	o.Meters = slices.Clone(o.Meters)
	for i, m := range o.Meters {
		o.Meters[i] = p.typos.meter(m.Name)
	}
	return o
}

// correctMistakes re-rates both months with the right Offerings, and then the mistyped hours.
// In the other order, a rate that changes no amount on the wrong basis would not be stored.
func (p *play) correctMistakes() {
	if p.mode != wrongPrices {
		return
	}
	var right []reference.Offering
	for _, o := range p.offerings {
		if slices.ContainsFunc(p.subs, func(s *playedSubscription) bool { return s.Offering.Name == o.right.Name }) {
			right = append(right, o.right)
		}
	}
	current := bill.MonthOf(p.now).Start()
	for _, month := range []time.Time{current.AddDate(0, -1, 0), current} {
		p.note("mistyped Offering")
		p.rerate(&reference.Rerating{Offerings: right, From: month, To: month.AddDate(0, 1, 0)})
	}
	for len(p.mistyped) > 0 {
		first := p.mistyped[0]
		r := &reference.Rerating{Book: first.book.right, From: first.start}
		for len(p.mistyped) > 0 && p.mistyped[0].book == first.book && p.mistyped[0].start.Month() == first.start.Month() {
			r.To, p.mistyped = p.mistyped[0].start.Add(time.Hour), p.mistyped[1:]
		}
		p.note("mistyped rates")
		p.rerate(r)
	}
}
