// Package cli pins the Crossplane CLI, which is released separately from Crossplane.
package cli
