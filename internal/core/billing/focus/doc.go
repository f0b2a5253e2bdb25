// Package focus maps charges and adjustments to rows of the Cost and Usage
// dataset of FOCUS, the FinOps Open Cost and Usage Specification.
//
// Its inputs have only the prices that a tenant pays, so no row can show a
// PriceBook's rate or an Offering's margin.
package focus
