// Package tenant renders examples/tenant offline with the Crossplane CLI.
// kuttl-tests/tenant tests it in a cluster.
package tenant
