package settlement

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// MarkLate returns the lines with the Late part of the unbooked ones of the months through closed.
// early are the unbooked lines that those months have without their late charges. Where the two
// parts of a line cancel out, the result has a line whose Amount is zero. The only error is
// [money.ErrOverflow].
func MarkLate(lines, early []Line, closed bill.Month) ([]Line, error) {
	isOffset := func(l Line) bool { return l.Unbooked() && l.Period <= closed }
	offsets := slices.DeleteFunc(slices.Clone(lines), func(l Line) bool { return !isOffset(l) })
	late, err := Difference(offsets, early)
	if err != nil {
		return nil, err
	}
	marked := slices.Clone(lines)
	matched := make([]bool, len(late))
	for i, l := range marked {
		if !isOffset(l) {
			continue
		}
		if j, found := slices.BinarySearchFunc(late, l, compareLines); found && !matched[j] {
			marked[i].Late = late[j].Amount
			matched[j] = true
		}
	}
	for j, l := range late {
		if !matched[j] {
			l.Late = l.Amount
			l.Amount = 0
			marked = append(marked, l)
		}
	}
	return marked, nil
}
