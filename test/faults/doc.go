// Package faults tests that the controllers converge on a real API server despite
// failed requests, crashes, load and an etcd restore. It also lists the fault
// tests of all packages, which docs/design/faults.md describes.
package faults
