// Package pricelists bills examples/price-lists, from series in a real Prometheus to statements.
package pricelists
