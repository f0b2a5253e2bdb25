// Package pricing parses PriceBook rates, resolves an Offering's unit prices and
// renders OpenCost's custom pricing document.
//
// An unset rate differs from a zero rate throughout: a meter without a rate
// cannot be priced, while a meter with a zero rate costs its margin.
//
// Package money applies margins, package election selects the active PriceBook,
// and package charge computes charges.
package pricing
