package series

import "slices"

// The causes that the collector adds to those of a measurement.
const (
	PreviousHour Cause = "previous_hour" // The namespace's counters are held in the hour before.
	LateSamples  Cause = "late"          // Samples arrived after the hour was final.
)

// Routine reports whether the cause needs no attention while it holds an hour.
func (c Cause) Routine() bool { return c == Unconfirmed || c == PreviousHour }

// A Ruling is a Doubt about a settled hour, and whether it holds its namespace.
type Ruling struct {
	Doubt

	Held bool
}

// Hold decides which namespaces of a settled hour stay provisional: those that are waiting for
// the previous hour, those with an Unconfirmed sample and, unless the time for late data has
// expired, those with any other doubt. All doubts of such a namespace are held. The result has
// one entry for each namespace, class and cause, after those about all namespaces.
func Hold(found []Doubt, waiting []string, expired bool) []Ruling {
	general := doubts{}
	specific := doubts{}
	held := map[string]bool{}
	for _, d := range found {
		if d.AllNamespaces {
			general.add(d)
			continue
		}
		specific.add(d)
		held[d.Namespace] = held[d.Namespace] || !expired || d.Cause == Unconfirmed
	}
	for _, namespace := range waiting {
		specific.add(Doubt{Namespace: namespace, Cause: PreviousHour})
		held[namespace] = true
	}
	var all []Ruling
	for _, d := range slices.Concat(general.sorted(), specific.sorted()) {
		all = append(all, Ruling{Doubt: d, Held: !d.AllNamespaces && held[d.Namespace]})
	}
	return all
}

// HoldAgain is like [Hold], for an hour that cannot be measured again. No samples can confirm
// anything then, so all doubts expire.
func HoldAgain(before []Ruling, waiting []string, expired bool) []Ruling {
	var found []Doubt
	for _, d := range before {
		if d.Cause != PreviousHour {
			found = append(found, d.Doubt)
		}
	}
	all := Hold(found, waiting, expired)
	for i := range all {
		all[i].Held = !expired || slices.Contains(waiting, all[i].Namespace)
	}
	return all
}

// Equal reports whether two rulings are the same.
func (r Ruling) Equal(other Ruling) bool {
	sameStake := r.AtStake.Equal(other.AtStake)
	r.AtStake = other.AtStake
	return sameStake && r == other
}
