package database

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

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
