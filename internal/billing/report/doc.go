// Package report computes bills, trends, forecasts and budgets. It defines which charges,
// adjustments and estimates, together called entries, belong on a bill. It has no dependency
// on Kubernetes or on an output format.
package report
