package prometheus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// A Finding is what is wrong with a meter. The zero value means nothing.
type Finding string

// The findings of [Client.Try].
const (
	Unreachable      Finding = "Unreachable"      // No complete answer; says nothing about the meter.
	InvalidQuery     Finding = "InvalidQuery"     // One of the queries does not parse or evaluate.
	NotSelector      Finding = "NotSelector"      // A Counter's query is more than a selector.
	InvalidResult    Finding = "InvalidResult"    // A value or label cannot be billed, or a limit is exceeded.
	MissingNamespace Finding = "MissingNamespace" // No series has the label namespace.
	MissingClass     Finding = "MissingClass"     // No series has the class label.
	EmptyResult      Finding = "EmptyResult"      // The query returns no series at present.
	Unhealthy        Finding = "Unhealthy"        // The health query returns no series at present.
)

// A Trial is the outcome of [Client.Try].
type Trial struct {
	Finding Finding
	Message string // Names the field and the fix. Empty without a Finding.

	Series, WithoutNamespace, WithoutClass int
}

// Try evaluates the queries of a meter at one instant.
func (c *Client) Try(ctx context.Context, d *series.Definition, at time.Time) Trial {
	var (
		t      Trial
		starts string
	)
	if d.Kind == meter.Counter {
		selector, err := series.ParseSelector(d.Query)
		if err != nil {
			// Prometheus explains a syntax error better.
			rejected := c.Each(ctx, Query{Expr: d.Query, End: at, Limit: 1}, func(*series.Series) error { return err })
			if errors.Is(rejected, ErrQuery) && !errors.Is(rejected, errResultType) {
				return t.failed("query", rejected)
			}
			return t.with(NotSelector, "spec.prometheus.query: %v", err)
		}
		starts = d.StartTimes(selector)
	}

	checker := series.NewChecker(d)
	err := c.Each(ctx, Query{Expr: d.Query, End: at, Limit: meter.MaxSeries}, func(s *series.Series) error {
		key, err := checker.Admit(s, 0)
		t.Series++
		if key.Namespace == "" {
			t.WithoutNamespace++
		}
		if key.Class == "" && d.ClassLabel != "" {
			t.WithoutClass++
		}
		return err
	})
	if err != nil {
		return t.failed("query", err)
	}

	healthy := false
	if err := c.Each(ctx, Query{Expr: d.Health(), End: at}, func(*series.Series) error { healthy = true; return nil }); err != nil {
		return t.failed("healthQuery", err)
	}
	if d.StartTimeQuery != "" && starts != "" {
		if err := c.Each(ctx, Query{Expr: "count(" + starts + ")", End: at}, func(*series.Series) error { return nil }); err != nil {
			return t.failed("startTimeQuery", err)
		}
	}
	return t.judge(d, healthy)
}

func (t Trial) judge(d *series.Definition, healthy bool) Trial {
	switch {
	case t.Series == 0:
		return t.with(EmptyResult, "spec.prometheus.query returns no series at present; unless nothing is in use, check its metric names and labels")
	case t.WithoutNamespace == t.Series:
		return t.with(MissingNamespace, "no series of spec.prometheus.query has the label namespace; keep it, as in sum by (namespace) (...)")
	case t.WithoutClass == t.Series:
		return t.with(MissingClass, "no series of spec.prometheus.query has the label %s; keep it in the query, or correct classLabel", d.ClassLabel)
	case !healthy:
		return t.with(Unhealthy, "spec.prometheus.healthQuery (by default up) returns no series at present, so hours are doubtful; check it and the scrape targets")
	default:
		return t
	}
}

func (t Trial) failed(field string, err error) Trial {
	switch {
	case errors.Is(err, ErrUnavailable) || errors.Is(err, ErrPartial):
		return t.with(Unreachable, "%v", err)
	case errors.Is(err, ErrQuery):
		return t.with(InvalidQuery, "spec.prometheus.%s: %v", field, err)
	default:
		return t.with(InvalidResult, "spec.prometheus.%s: %v", field, err)
	}
}

func (t Trial) with(f Finding, format string, args ...any) Trial {
	t.Finding = f
	t.Message = fmt.Sprintf(format, args...)
	return t
}
