// Package statement turns exact amounts into monthly statements (invoices). It groups
// lines by account and currency, orders and numbers them, and rounds them to the
// currency's minor unit so that they add up to the total.
package statement
