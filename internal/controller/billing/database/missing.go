package database

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// Metrics for Subscriptions that disappeared before their last charges were written,
// for example because a user removed the finalizer. Each is first "vanished" (it may
// still be restored), then "settling" (deactivated) and finally settled (all its
// charges are final).
var (
	missingSubscriptions = prometheus.NewDesc("finops_subscriptions_missing",
		"Subscriptions that disappeared before their release and are not settled yet, by state.", []string{"state"}, nil)

	settledMissing = prometheus.NewDesc("finops_subscriptions_settled_missing_total",
		"Subscriptions that disappeared before their release and were settled from the database.", nil, nil)
)

func collectMissing(out chan<- prometheus.Metric, c postgres.MissingCounts) {
	out <- prometheus.MustNewConstMetric(missingSubscriptions, prometheus.GaugeValue, float64(c.Vanished), "vanished")
	out <- prometheus.MustNewConstMetric(missingSubscriptions, prometheus.GaugeValue, float64(c.Settling), "settling")
	out <- prometheus.MustNewConstMetric(settledMissing, prometheus.CounterValue, float64(c.Settled))
}
