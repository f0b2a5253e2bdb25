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

// A Diff compares two sets of entries, in total and by group.
type Diff struct {
	Change

	Items []DiffItem `json:"items"`

	By    []Key             `json:"-"`
	Names map[string]string `json:"-"` // NAMESPACE/NAME by Subscription uid.
}

// NewDiff compares two Groupings with the same keys, or returns money.ErrOverflow.
func NewDiff(before, after *Grouping) (Diff, error) {
	d := Diff{Items: []DiffItem{}, By: before.keys, Names: maps.Clone(before.names)}
	maps.Copy(d.Names, after.names)
	var sides []DiffItem
	for group := range before.Groups() {
		sides = append(sides, DiffItem{Keys: group.Keys, Change: Change{Before: group.Total}})
	}
	for group := range after.Groups() {
		sides = append(sides, DiffItem{Keys: group.Keys, Change: Change{After: group.Total}})
	}
	slices.SortStableFunc(sides, func(a, b DiffItem) int {
		return compareBy(d.By, func(key Key) int { return cmp.Compare(a.Keys[key], b.Keys[key]) })
	})
	var err error
	for i := 0; i < len(sides); i++ {
		item := sides[i]
		if i+1 < len(sides) && maps.Equal(item.Keys, sides[i+1].Keys) {
			i++
			item.After = sides[i].After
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
	return Change{Before: before, After: after, Delta: delta}, err
}
