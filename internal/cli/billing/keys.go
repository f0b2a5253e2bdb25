package billing

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// The help texts of --by. Repricing has no keys of workloads.
var (
	repriceByUsage = "Group by `KEY[,KEY]`: " + keyUsages(false)
	byUsage        = repriceByUsage + ", " + keyUsages(true)
)

// keyUsages lists the keys that are, or are not, a part of an amount's origin.
func keyUsages(ofOrigin bool) string {
	var usages []string
	for _, key := range bill.Keys() {
		if key.OfOrigin() == ofOrigin {
			usages = append(usages, key.Usage())
		}
	}
	return strings.Join(usages, ", ")
}

func keyNames() []string {
	keys := bill.Keys()
	names := make([]string, len(keys))
	for i, key := range keys {
		names[i] = string(key)
	}
	return names
}

// keyTable returns a table with a column for each key, followed by the given ones.
func keyTable(keys []bill.Key, columns ...string) *table {
	header := make([]string, 0, len(keys)+len(columns))
	for _, key := range keys {
		header = append(header, strings.ToUpper(string(key)))
	}
	return newTable(append(header, columns...)...)
}

// keyCells returns a group's values for CSV.
func keyCells(keys []bill.Key, values map[bill.Key]string) []any {
	cells := make([]any, len(keys))
	for i, key := range keys {
		cells[i] = values[key]
	}
	return cells
}

// keyLabels returns a group's values for a table, with the Subscription's name for its uid.
func keyLabels(keys []bill.Key, values map[bill.Key]string, name string) []any {
	cells := make([]any, len(keys))
	for i, key := range keys {
		cells[i] = cmp.Or(values[key], "<none>")
		if key == bill.BySubscription {
			cells[i] = name
		}
	}
	return cells
}

// largestFirst orders a table's rows by amount if the keys include a workload or its namespace.
// The keys before that one keep their order, and placeholders follow the workloads.
func largestFirst[T any](keys []bill.Key, rows iter.Seq[T], of func(T) (map[bill.Key]string, bill.Sums)) iter.Seq[T] {
	first := slices.IndexFunc(keys, bill.Key.OfOrigin)
	if first < 0 {
		return rows
	}
	type ranked struct {
		row         T
		block       int // Counts the changes of the earlier keys.
		placeholder int
		amounts     bill.Sums
	}
	var all []ranked
	var previous map[bill.Key]string
	var block int
	var currencies []string
	for row := range rows {
		values, amounts := of(row)
		if slices.ContainsFunc(keys[:first], func(key bill.Key) bool { return values[key] != previous[key] }) {
			block++
		}
		r := ranked{row: row, block: block, amounts: amounts}
		if bill.IsPlaceholder(values[keys[first]]) {
			r.placeholder = 1
		}
		for currency := range amounts {
			if i, found := slices.BinarySearch(currencies, currency); !found {
				currencies = slices.Insert(currencies, i, currency)
			}
		}
		all = append(all, r)
		previous = values
	}
	slices.SortStableFunc(all, func(a, b ranked) int {
		order := cmp.Or(a.block-b.block, a.placeholder-b.placeholder)
		for _, currency := range currencies {
			order = cmp.Or(order, cmp.Compare(b.amounts[currency], a.amounts[currency]))
		}
		return order
	})
	return func(yield func(T) bool) {
		for _, r := range all {
			if !yield(r.row) {
				return
			}
		}
	}
}

// totalLabel returns the first cells of a table's last row.
func totalLabel(columns int) []any {
	labels := make([]string, columns)
	labels[0] = "TOTAL"
	return cellsOf(labels)
}
