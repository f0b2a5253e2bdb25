package reference

import (
	"fmt"
	"math/rand/v2"
	"time"
)

// Meters lists all usage meters.
var Meters = []string{"cpuHour", "gpuHour", "ramGbHour", "pvGbHour", "networkGb"}

var (
	kinds       = []string{"deployment", "statefulset", "daemonset", job, "cronjob", "replicaset", "rollout", "Deployment", ""}
	sourceKinds = []string{"", "", "Deployment", "StatefulSet", "DaemonSet", "Job", "CronJob", "ReplicaSet", pod}
	namespaces  = []string{"red", "green", "blue", "__idle__", "__unmounted__", "__unallocated__"}
	names       = []string{"api", "pg", "sync", "sync-1", "sync-29584140", "sync-29584140-1", "sync-", "-7", "api-x", "api-6d5f7c9b84", "pg 6f1c", "%", "a_i", ""}
)

// RandomRows generates n usage records for one hour. It draws from a few similar
// names, so that usage sources overlap and nearly match. A third cover only part
// of the hour, and one in twelve has no PriceBook.
func RandomRows(r *rand.Rand, hour time.Time, books []*PriceBook, n int) []Allocation {
	rows := make([]Allocation, n)
	for i := range rows {
		start := hour
		end := hour.Add(time.Hour)
		if r.IntN(3) == 0 {
			start = hour.Add(time.Duration(r.IntN(3600)) * time.Second)
			end = start.Add(time.Duration(r.IntN(int(hour.Add(time.Hour).Sub(start)/time.Second)+1)) * time.Second)
		}
		rows[i] = Allocation{
			Namespace: pick(r, namespaces), Controller: pick(r, names), Kind: pick(r, kinds), Pod: pick(r, names),
			Start: start, End: end,
			CPU: decimal(r, 8), RAM: decimal(r, 64<<30), GPU: decimal(r, 4),
			PVByteHours: decimal(r, 500<<30), Sent: decimal(r, 20<<30), Received: decimal(r, 20<<30),
		}
		if len(books) > 0 && r.IntN(12) != 0 {
			rows[i].PriceBook = books[r.IntN(len(books))]
		}
	}
	return rows
}

// RandomPriceBook generates a PriceBook whose rates may be unset or zero.
func RandomPriceBook(r *rand.Rand) *PriceBook {
	b := &PriceBook{Rates: map[string]int64{}}
	for _, m := range Meters {
		switch r.IntN(6) {
		case 0:
		case 1:
			b.Rates[m] = 0
		default:
			b.Rates[m] = r.Int64N(5_000_000)
		}
	}
	return b
}

// RandomSubscription generates a Subscription activated up to hours after around.
// Half of them are deactivated up to hours later.
func RandomSubscription(r *rand.Rand, around time.Time, hours int) Subscription {
	s := Subscription{Activated: around.Add(time.Duration(r.IntN(hours*3600)) * time.Second)}
	if r.IntN(5) == 0 {
		s.Activated = s.Activated.Truncate(time.Hour)
	}
	if r.IntN(2) == 0 {
		s.Deactivated = s.Activated.Add(time.Duration(r.IntN(hours*3600)) * time.Second)
		if r.IntN(5) == 0 && s.Deactivated.Truncate(time.Hour).After(s.Activated) {
			s.Deactivated = s.Deactivated.Truncate(time.Hour)
		}
	}
	if r.IntN(5) != 0 {
		s.Fee = &Fee{Price: 1 + r.Int64N(1_000_000_000)}
		s.Fee.Alignment = pick(r, []string{activatedAt, hourBoundary, dayBoundary, monthBoundary})
		switch s.Fee.Alignment {
		case activatedAt:
			s.Fee.Period = fmt.Sprintf("%d%s", 1+r.IntN(90), pick(r, []string{"h", "m"}))
		case hourBoundary:
			s.Fee.Period = fmt.Sprintf("%d%s", 1+r.IntN(30), pick(r, []string{"", "h"}))
		case dayBoundary:
			s.Fee.Period = fmt.Sprintf("%d%s", 1+r.IntN(10), pick(r, []string{"", "d"}))
		case monthBoundary:
			s.Fee.Period = fmt.Sprintf("%d%s", 1+r.IntN(13), pick(r, []string{"", "mo"}))
		}
	}
	for _, m := range append([]string{"subscription"}, Meters...) {
		if r.IntN(2) == 0 {
			continue
		}
		meter := Meter{Name: m}
		margin := r.Int64N(3000)
		switch r.IntN(3) {
		case 0:
			meter.Absolute = &margin
		case 1:
			meter.Factor = &margin
		}
		s.Meters = append(s.Meters, meter)
	}
	for range r.IntN(4) {
		src := Source{Kind: pick(r, sourceKinds)}
		if r.IntN(2) == 0 {
			src.Namespace = pick(r, namespaces)
		}
		if r.IntN(2) == 0 {
			src.Name = pick(r, names)
		}
		if src == (Source{}) {
			continue // The CRD rejects an empty entry.
		}
		s.Sources = append(s.Sources, src)
	}
	return s
}

func pick(r *rand.Rand, from []string) string { return from[r.IntN(len(from))] }

// decimal generates a quantity with five decimal places, like OpenCost's.
func decimal(r *rand.Rand, below int64) string {
	if r.IntN(6) == 0 {
		return "0"
	}
	return fmt.Sprintf("%d.%05d", r.Int64N(below), r.IntN(100000))
}

// AddRequests gives the rows random requests. A fifth of the CPU and RAM requests stay
// unrecorded.
func AddRequests(r *rand.Rand, rows []Allocation) []Allocation {
	sometimes := func(below int64) string {
		if r.IntN(5) == 0 {
			return ""
		}
		return decimal(r, below)
	}
	for i := range rows {
		rows[i].CPURequest = sometimes(8)
		rows[i].RAMRequest = sometimes(64 << 30)
		rows[i].GPUCount = decimal(r, 4)
	}
	return rows
}

// AddBases gives each meter of s that can have one a random basis, or none.
func AddBases(r *rand.Rand, s Subscription) Subscription {
	for i, m := range s.Meters {
		if m.Name == "cpuHour" || m.Name == "gpuHour" || m.Name == "ramGbHour" {
			s.Meters[i].Basis = pick(r, []string{"", "Usage", "Request", "Request", "Max", "Max"})
		}
	}
	return s
}
