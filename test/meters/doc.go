// Package meters tests examples/meters on a real Prometheus.
package meters
