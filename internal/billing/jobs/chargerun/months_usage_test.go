package chargerun_test

import (
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

type collectedHour struct {
	start time.Time
	book  intended[*reference.PriceBook]
}

// collect stores the hour that has just ended. During an outage its rows are provisional,
// and later replaced by others.
func (p *play) collect(start time.Time) {
	h := collectedHour{start, p.book}
	p.provisional = append(p.provisional, h)
	if p.dice.oneIn(4) || len(p.provisional) > 1 && p.dice.oneIn(2) {
		p.note("collection outage")
		p.storeHour(h, p.randomRows(h), collection.Open)
		return
	}
	p.finishCollection()
	if p.dice.oneIn(4) {
		p.collectIdle(func(time.Time) bool { return true })
	}
}

func (p *play) finishCollection() {
	for i, h := range p.provisional {
		if i < len(p.provisional)-1 && p.dice.oneIn(4) {
			p.note("lost hour", h.start)
			p.storeHour(h, nil, collection.Empty)
			continue
		}
		rows := p.randomRows(h)
		p.storeHour(h, rows, collection.Final)
		p.history.Hours[h.start] = &reference.Hour{Rows: rows, Book: h.book.typed}
		if h.book.typed != h.book.right {
			p.mistyped = append(p.mistyped, h)
		}
		if p.dice.oneIn(3) {
			p.idlePending = append(p.idlePending, h.start)
		} else {
			p.storeIdle(h.start)
		}
	}
	p.provisional = nil
}

// randomRows returns workloads of the tenants, and of a namespace without Subscriptions.
func (p *play) randomRows(h collectedHour) (rows []reference.Allocation) {
	d := p.dice
	quantity := func(unit int64) string {
		if d.oneIn(6) {
			return "0"
		}
		return fmt.Sprint(d.Int64N(800)*unit, "e-2")
	}
	for _, namespace := range []string{"monitoring", "red", "green", "blue"} {
		for _, name := range []string{"api", "db"} {
			if len(rows) > 0 && d.oneIn(3) {
				continue
			}
			row := reference.Allocation{
				Namespace: namespace, Controller: name, Kind: "deployment", Pod: name, Start: h.start, End: h.start.Add(time.Hour),
				CPU: quantity(1), RAM: quantity(1 << 30), GPU: quantity(1), PVByteHours: quantity(1 << 30), Sent: "0", Received: "0",
				CPURequest: quantity(1), RAMRequest: quantity(1 << 30), GPUCount: fmt.Sprint(d.IntN(4)), PriceBook: h.book.typed,
			}
			if d.oneIn(4) {
				row.Start = h.start.Add(d.quarters(0, 2))
				row.End = row.Start.Add(d.quarters(1, 2))
			}
			rows = append(rows, row)
		}
	}
	return rows
}

func (p *play) storeHour(h collectedHour, rows []reference.Allocation, state collection.State) {
	p.Helper()
	p.exec("DELETE FROM provider_allocations WHERE hour = $1", h.start)
	p.storeReferenceRows(h.start, rows, p.bookIDs, state == collection.Final)
	p.must(postgres.RecordHour(p.Context(), p.db.Pool, postgres.Scope{ClusterID: p.store.ClusterID, Aggregation: aggregation},
		postgres.HourRecord{Hour: h.start, State: state, Rules: &collection.Rules{}}, p.now))
}

// collectIdle stores the idle cost of the selected hours that still lack it.
func (p *play) collectIdle(selected func(time.Time) bool) {
	p.idlePending = slices.DeleteFunc(p.idlePending, func(hour time.Time) bool {
		if !selected(hour) {
			return false
		}
		if p.storeIdle(hour); hour.Before(p.open) {
			p.note("idle cost after the close", hour)
		} else {
			p.note("late idle cost", hour)
		}
		return true
	})
}

// storeIdle prices idle capacity as OpenCost does: at the rates of now, and not of the hour.
func (p *play) storeIdle(hour time.Time) {
	p.Helper()
	own := p.dice.oneIn(10) && p.mode == randomReratings
	if own {
		p.note("own prices", hour)
	}
	costs := map[string]reference.IdleCost{}
	for _, meter := range idleMeters {
		c := reference.IdleCost{Currency: p.book.typed.Currency, Rate: p.book.typed.Rates[meter], OwnPrices: own}
		rate := new(c.Rate)
		if own {
			c.Rate, rate = 31_611, nil
		}
		c.Micros = p.dice.Int64N(2000) * c.Rate / 100
		costs[meter] = c
		p.exec(`INSERT INTO idle_hours (cluster_id, hour, updated_at, meter, amount_micros, currency, rate_micros, own_prices)
			VALUES ($1, $2, $3, $4, $5, $6, $7, $8)`, p.store.ClusterID, hour, p.now, meter, c.Micros, c.Currency, rate, own)
	}
	p.history.Hours[hour].Idle = costs
}
