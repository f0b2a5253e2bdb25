// Package airgap runs what the catalog publishes on a real node that can reach only a mirror.
package airgap
