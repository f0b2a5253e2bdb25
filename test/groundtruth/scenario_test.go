package groundtruth

import (
	"fmt"
	"math/rand/v2"
	"time"
)

// The collectors' MAX_BACKFILL_HOURS, EMPTY_CONFIRM_AFTER and VANISHED_GRACE_PERIOD,
// in hours: how long they retry a missed hour, distrust an empty response, and wait
// for a lost Subscription to be restored. The values are below the defaults, so that
// a short scenario can exceed them.
const (
	backfillLimit = 5
	confirmAfter  = 2
	gracePeriod   = 4

	// maxRestoreDelay is below gracePeriod, so every restore continues billing.
	maxRestoreDelay = 2
)

// The minutes of each hour at which the collectors run and objects change.
const (
	collectMinute = 6
	changeMinute  = 30
)

// at returns a time of the scenario, which crosses the end of a month.
func at(hour, minute int) time.Time { return time.Date(2031, 3, 31, 10+hour, minute, 0, 0, time.UTC) }

// A fault is the way in which an OpenCost response is wrong.
type fault string

const (
	healthy     fault = ""
	serverError fault = "error"
	noItems     fault = "empty"
	zeroUsage   fault = "zero"
)

// An ending is the way in which a Subscription ends.
type ending string

const (
	staysActive      ending = ""
	deleted          ending = "deleted"
	finalizerRemoved ending = "finalizer removed" // After the controller has deactivated it.
	vanished         ending = "vanished"          // Removed while the controller is down.
)

// A scenario is everything that a seed determines. Its maps are keyed by hour.
type scenario struct {
	hours          int
	dataSource     string
	subscriptions  []*subscription
	restores       map[int][]string // Namespaces that are lost and then restored.
	queryFaults    map[int]fault    // Affects every request during the hour; the data arrives later.
	dataFaults     map[int]fault    // Affects every request for the hour; the data is lost.
	allocationDown map[int]bool
	chargeDown     map[int]bool
}

// A subscription has an Offering and workloads of the same name.
type subscription struct {
	namespace, name, parent string
	fee                     fee
	pods                    []pod // None if only a fee is billed.
	ending                  ending
	endHour                 int

	// The run sets these. lastSeen is the last hour with a charge run that could
	// list the object.
	activated, ended, lastSeen time.Time
}

func (s *subscription) String() string { return s.namespace + "/" + s.name }

type fee struct {
	alignment string
	period    time.Duration
	micros    int64
}

// A pod consumes at a constant rate while it runs.
type pod struct {
	name, ownerKind, owner string
	start, end             time.Time

	milliCores, milliGPUs, ramMiB, volumeGiB, networkMiBPerMinute int64
}

// newScenario generates the outages and six namespaces, each with a parent and a
// child Subscription. It ends with enough healthy hours to finalize every charge.
func newScenario(seed uint64, r *rand.Rand) *scenario {
	s := &scenario{
		dataSource: []string{"collector", "prometheus"}[seed%2],
		restores:   map[int][]string{}, queryFaults: map[int]fault{}, dataFaults: map[int]fault{},
		allocationDown: map[int]bool{}, chargeDown: map[int]bool{},
	}
	lastFault := s.addOutages(r)
	s.hours = lastFault + max(backfillLimit, gracePeriod) + 2

	// The namespaces share a few hours for changes, because each such hour costs a
	// controller restart.
	half := lastFault / 2
	restoreHours := []int{1 + r.IntN(half-maxRestoreDelay-1), half + r.IntN(half-maxRestoreDelay)}
	endHours := []int{1 + r.IntN(half), half + r.IntN(half), lastFault}
	for i, how := range []ending{staysActive, deleted, finalizerRemoved, finalizerRemoved, vanished, vanished} {
		namespace := fmt.Sprint("tenant-", i)
		// One name is a prefix of the other, which must not confuse their usage.
		root := &subscription{namespace: namespace, name: "app", fee: newFee(r), pods: newPods(r, "app", s.hours)}
		child := &subscription{namespace: namespace, name: "app-2", parent: "app", fee: newFee(r), ending: how, endHour: pick(r, endHours...)}
		if r.IntN(3) > 0 {
			child.pods = newPods(r, child.name, s.hours)
		}
		if r.IntN(2) == 0 {
			root.ending, root.endHour = child.ending, child.endHour
		}
		for _, h := range restoreHours {
			endsDuringRestore := child.endHour >= h && child.endHour <= h+maxRestoreDelay
			if how == staysActive || !endsDuringRestore && r.IntN(3) > 0 {
				s.restores[h] = append(s.restores[h], namespace)
			}
		}
		s.subscriptions = append(s.subscriptions, root, child)
	}
	return s
}

// addOutages schedules each kind of outage once, in random order and sometimes
// overlapping. It returns the hour by which all have ended.
func (s *scenario) addOutages(r *rand.Rand) int {
	lost, both := pick(r, serverError, noItems, zeroUsage), r.IntN(3) > 0
	outages := []struct {
		hours int
		apply func(hour int)
	}{
		{1 + r.IntN(3), func(h int) { s.queryFaults[h] = serverError }},
		{1 + r.IntN(3), func(h int) { s.queryFaults[h] = noItems }},
		{1 + r.IntN(3), func(h int) { s.queryFaults[h] = zeroUsage }},
		{1 + r.IntN(2), func(h int) { s.dataFaults[h] = lost }},
		{1 + r.IntN(3), func(h int) { s.allocationDown[h] = true }},
		{1 + r.IntN(3), func(h int) { s.chargeDown[h] = true }},
		{backfillLimit + 1 + r.IntN(2), func(h int) { s.allocationDown[h], s.chargeDown[h] = true, both }},
	}
	start, end := 2, 0
	for _, i := range r.Perm(len(outages)) {
		for h := range outages[i].hours {
			outages[i].apply(start + h)
		}
		end = max(end, start+outages[i].hours)
		start += outages[i].hours + pick(r, -1, 0, 1, 1)
	}
	return end
}

func newFee(r *rand.Rand) fee {
	micros := 1 + r.Int64N(50_000_000)
	return pick(r,
		fee{"ActivatedAt", 25 * time.Minute, micros}, fee{"ActivatedAt", 90 * time.Minute, micros},
		fee{"HourBoundary", time.Hour, micros}, fee{"HourBoundary", 6 * time.Hour, micros},
		fee{"DayBoundary", 24 * time.Hour, micros})
}

// newPods returns the successive pods of a Deployment and the short-lived pods
// of a CronJob. Times are multiples of three minutes, which keeps every average
// exact in OpenCost's five decimals, so amounts are compared without tolerance.
func newPods(r *rand.Rand, owner string, hours int) []pod {
	var pods []pod
	add := func(kind, owner string, start, minutes int) {
		pods = append(pods, pod{
			name: fmt.Sprintf("%s-x%d", owner, len(pods)), ownerKind: kind, owner: owner, start: at(0, start), end: at(0, start+minutes),
			milliCores: 1 + r.Int64N(4000), milliGPUs: pick[int64](r, 0, 0, 250, 900), ramMiB: 1 + r.Int64N(8192),
			volumeGiB: r.Int64N(50), networkMiBPerMinute: r.Int64N(100),
		})
	}
	for start := -60 * backfillLimit; start <= 60*(hours+1); {
		minutes := 3 * (1 + r.IntN(150))
		add("deployment", owner, start, minutes)
		start += minutes
	}
	for start := 0; start < 60*hours; start += 3 * (5 + r.IntN(30)) {
		add("job", owner, start, 3*(1+r.IntN(5)))
	}
	return pods
}

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }
