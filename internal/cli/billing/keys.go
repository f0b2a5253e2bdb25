package billing

import (
	"cmp"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

const byUsage = "Group by `KEY[,KEY]`: subscription, cluster, namespace, tenant, account, offering, meter, class, day, month, label:NAME, namespace-label:NAME"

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
		if cells[i] = cmp.Or(values[key], "<none>"); key == bill.BySubscription {
			cells[i] = name
		}
	}
	return cells
}

// totalLabel returns the first cells of a table's last row.
func totalLabel(columns int) []any {
	labels := make([]string, columns)
	labels[0] = "TOTAL"
	return cellsOf(labels)
}
