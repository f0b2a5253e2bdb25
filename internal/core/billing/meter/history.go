package meter

import (
	"slices"
	"time"
)

// An Era is a time in which a name stands for one unit and kind. Both are immutable, so only
// deleting a CustomMeter and creating another of its name can begin the next era.
type Era struct {
	Custom // As last recorded in the era.

	From     time.Time
	Versions []int64 // The ids of its stored versions.
}

// A History holds the eras of each custom meter, oldest first.
type History map[Name][]Era

// Add adds a stored version. Call it in the order in which the objects were created.
func (h History) Add(m Custom, versionID int64, created time.Time) {
	eras := h[m.Name]
	if len(eras) == 0 || !eras[len(eras)-1].Comparable(m) {
		eras = append(eras, Era{From: created})
	}
	last := &eras[len(eras)-1]
	last.Custom = m
	last.Versions = append(last.Versions, versionID)
	h[m.Name] = eras
}

// Comparable reports whether the quantities of two meters of one name can be added.
func (m Custom) Comparable(other Custom) bool { return m.Unit == other.Unit && m.Kind == other.Kind }

// Redefined reports whether any meter has several eras.
func (h History) Redefined() bool {
	for _, eras := range h {
		if len(eras) > 1 {
			return true
		}
	}
	return false
}

// At describes a meter as it was at a time or, before its creation, as it was first.
func (h History) At(name Name, t time.Time) (m Custom, known bool) {
	for i, era := range h[name] {
		if i == 0 || !era.From.After(t) {
			m = era.Custom
		}
	}
	return m, len(h[name]) > 0
}

// Catalog describes all meters as [History.At] does.
func (h History) Catalog(t time.Time) Catalog {
	catalog := make(Catalog, len(h))
	for name := range h {
		catalog[name], _ = h.At(name, t)
	}
	return catalog
}

// OfVersion describes a meter in the era of a stored version. It is zero for an unknown one.
func (h History) OfVersion(name Name, versionID int64) Custom {
	for _, era := range h[name] {
		if slices.Contains(era.Versions, versionID) {
			return era.Custom
		}
	}
	return Custom{}
}
