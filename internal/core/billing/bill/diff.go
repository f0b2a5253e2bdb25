package bill

import (
	"cmp"
	"maps"
	"slices"
)

// A Change compares two amounts.
type Change struct {
	Before Sums `json:"before"`
	After  Sums `json:"after"`
	Delta  Sums `json:"delta"`
}

// A DiffItem is the change of one group.
type DiffItem struct {
	Change

	Keys map[Key]string `json:"keys"`
}

// A Diff compares two sets of charges and adjustments, in total and by group.
type Diff struct {
	Change

	Items []DiffItem `json:"items"`

	// Periods is set if other periods than the requested ones were compared.
	Periods *DiffPeriods `json:"periods,omitempty"`

	By    []Key             `json:"-"`
	Names map[string]string `json:"-"` // NAMESPACE/NAME by Subscription uid.
}

// DiffPeriods are the periods of a Diff.
type DiffPeriods struct {
	Before Period `json:"before"`
	After  Period `json:"after"`
}

// NewDiff compares two Groupings with the same keys, or returns money.ErrOverflow.
func NewDiff(before, after *Grouping) (Diff, error) {
	d := Diff{Items: []DiffItem{}, By: before.keys, Names: maps.Clone(before.names)}
	maps.Copy(d.Names, after.names)
	left := slices.Collect(before.Groups())
	right := slices.Collect(after.Groups())
	d.Items = slices.Grow(d.Items, max(len(left), len(right)))
	var err error
	for len(left)+len(right) > 0 { // Merge the two sorted lists.
		order := len(right) - len(left) // Selects the remaining list if one is empty.
		if len(left) > 0 && len(right) > 0 {
			order = compareBy(d.By, func(key Key) int { return cmp.Compare(left[0].Keys[key], right[0].Keys[key]) })
		}
		var item DiffItem
		if order <= 0 {
			item.Keys = left[0].Keys
			item.Before = left[0].Total
			left = left[1:]
		}
		if order >= 0 {
			item.Keys = right[0].Keys
			item.After = right[0].Total
			right = right[1:]
		}
		if item.Change, err = newChange(item.Before, item.After); err != nil {
			return Diff{}, err
		}
		d.Items = append(d.Items, item)
	}
	d.Change, err = newChange(before.total, after.total)
	return d, err
}

func newChange(before, after Sums) (Change, error) {
	delta, err := after.Minus(before)
	if err != nil {
		return Change{}, err
	}
	return Change{Before: before, After: after, Delta: delta}, nil
}

// compareBy returns the first non-zero result of compare.
func compareBy(keys []Key, compare func(Key) int) int {
	for _, key := range keys {
		if order := compare(key); order != 0 {
			return order
		}
	}
	return 0
}
