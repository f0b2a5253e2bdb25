// Package ui tests the page of "kubectl finops ui" and the hosted page in Chromium, against PostgreSQL.
//
// The test cases are in _browser, an npm package that also type-checks the page and updates
// its chart library. The underscore keeps node_modules out of "./...".
package ui
