package prometheus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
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
	InvalidResult    Finding = "InvalidResult"    // No series can be billed, or a limit is exceeded.
	MissingNamespace Finding = "MissingNamespace" // No series has the label namespace.
	MissingClass     Finding = "MissingClass"     // No series has the class label.
	EmptyResult      Finding = "EmptyResult"      // The query returns no series at present.
	Unhealthy        Finding = "Unhealthy"        // The health query returns no series at present.
)

// A Trial is the outcome of [Client.Try].
type Trial struct {
	Finding Finding
	Message string // Names the field and the fix. Empty without a Finding.

	// Invalid describes the first series that cannot be billed, if others can.
	Invalid string

	Series, WithoutNamespace, WithoutClass int
}

// Try evaluates the queries of a meter at one instant.
func (c *Client) Try(ctx context.Context, d *series.Definition, at time.Time) Trial {
	var t Trial
	var others []fieldQuery
	if d.Kind == meter.Counter {
		selector, rejected := c.trySelector(ctx, fieldQuery{"query", d.Query}, at)
		if rejected.Finding != "" {
			return rejected
		}
		if d.StartTimeQuery != "" {
			others = append(others, fieldQuery{"startTimeQuery", d.StartTimes(selector)})
		}
	}
	if d.SubtractQuery != "" {
		subtrahend, rejected := c.trySelector(ctx, fieldQuery{"subtractQuery", d.SubtractQuery}, at)
		if rejected.Finding != "" {
			return rejected
		}
		others = append(others, fieldQuery{"subtractQuery", subtrahend.String()})
	}

	if err := c.tryResult(ctx, d, at, &t); err != nil {
		return t.failed("query", err)
	}
	healthy, err := c.tryHealth(ctx, d, at)
	if err != nil {
		return t.failed("healthQuery", err)
	}
	for _, q := range others {
		if err := c.Each(ctx, Query{Expr: "count(" + q.expr + ")", End: at}, discard); err != nil {
			return t.failed(q.field, err)
		}
	}
	if d.MinimumQuery != "" {
		if rejected := c.tryMinimum(ctx, d, at, &t); rejected.Finding != "" {
			return rejected
		}
	}
	return t.judge(d, healthy)
}

// tryMinimum returns a Trial with a Finding if no series of the minimum can be billed. An empty
// minimum is valid. It sets t.Invalid unless that is set.
func (c *Client) tryMinimum(ctx context.Context, d *series.Definition, at time.Time, t *Trial) Trial {
	gauge := *d
	gauge.Kind = meter.Gauge
	gauge.Query = d.MinimumQuery
	var least Trial
	if err := c.tryResult(ctx, &gauge, at, &least); err != nil {
		return t.failed("minimumQuery", err)
	}
	t.Invalid = cmp.Or(t.Invalid, least.Invalid)
	switch {
	case least.Series == 0:
	case least.WithoutNamespace == least.Series:
		return t.with(MissingNamespace, "no series of spec.prometheus.minimumQuery has the label %s; keep it, as in sum by (%[1]s, pod) (...)", d.Owner())
	case least.WithoutClass == least.Series:
		return t.with(MissingClass, "no series of spec.prometheus.minimumQuery has the label %s; keep it in that query", d.ClassLabel)
	}
	return Trial{}
}

type fieldQuery struct{ field, expr string }

func discard(*series.Series) error { return nil }

// trySelector returns a Trial with a Finding unless q is a selector.
func (c *Client) trySelector(ctx context.Context, q fieldQuery, at time.Time) (series.Selector, Trial) {
	selector, err := series.ParseSelector(q.expr)
	if err == nil {
		return selector, Trial{}
	}
	// Prometheus explains a syntax error better.
	rejected := c.Each(ctx, Query{Expr: q.expr, End: at, Limit: 1}, func(*series.Series) error { return err })
	if errors.Is(rejected, ErrQuery) && !errors.Is(rejected, errResultType) {
		return selector, Trial{}.failed(q.field, rejected)
	}
	return selector, Trial{}.with(NotSelector, "spec.prometheus.%s: %v", q.field, err)
}

// tryResult counts the series of the query. A bad one is an error only if all are bad, because
// it holds just its own namespace's hour.
func (c *Client) tryResult(ctx context.Context, d *series.Definition, at time.Time, t *Trial) error {
	q := Query{Expr: d.Query, End: at, Limit: meter.MaxSeries}
	if d.Kind != meter.Counter {
		// Prometheus treats some expressions differently in the range queries that collect a Gauge.
		q.End = at.Truncate(time.Second)
		q.Start = q.End
		q.Step = time.Minute
	}
	var (
		checker = series.NewChecker(d)
		invalid error
		valid   bool
	)
	err := c.Each(ctx, q, func(s *series.Series) error {
		if d.Kind == meter.Counter { // NaN is a staleness marker.
			s.Invalid = slices.DeleteFunc(s.Invalid, func(bad series.InvalidSample) bool { return bad.Text == "NaN" })
		}
		key, err := checker.Admit(s, 0)
		if errors.Is(err, series.ErrLimit) {
			return err
		}
		invalid = cmp.Or(invalid, err)
		valid = valid || err == nil
		t.Series++
		if key.Namespace == "" {
			t.WithoutNamespace++
		}
		if key.Class == "" && d.ClassLabel != "" {
			t.WithoutClass++
		}
		return nil
	})
	if err != nil || !valid {
		return cmp.Or(err, invalid)
	}
	if invalid != nil {
		t.Invalid = sampleTime.ReplaceAllString(invalid.Error(), "")
	}
	return nil
}

// sampleTime is the time of the trial, which would change a condition at every resync.
var sampleTime = regexp.MustCompile(` at \d{4}-\d\d-\d\dT[\d:.]+Z`)

func (c *Client) tryHealth(ctx context.Context, d *series.Definition, at time.Time) (bool, error) {
	expr := d.Health()
	if targets, ok := d.Targets(); ok {
		expr = "count(" + targets.String() + " != 0)"
	}
	healthy := false
	err := c.Each(ctx, Query{Expr: expr, End: at}, func(*series.Series) error {
		healthy = true
		return nil
	})
	return healthy, err
}

func (t Trial) judge(d *series.Definition, healthy bool) Trial {
	switch {
	case t.Series == 0:
		return t.with(EmptyResult, "spec.prometheus.query returns no series at present; unless nothing is in use, check its metric names and labels")
	case t.WithoutNamespace == t.Series:
		return t.with(MissingNamespace, "no series of spec.prometheus.query has the label %s; "+
			"name another in namespaceLabel, or keep it in a Gauge's query, as in sum by (%[1]s) (...)", d.Owner())
	case t.WithoutClass == t.Series:
		return t.with(MissingClass, "no series of spec.prometheus.query has the label %s; keep it in the query, or correct classLabel", d.ClassLabel)
	case !healthy:
		return t.with(Unhealthy, "spec.prometheus.healthQuery (by default up) returns no healthy series at present, so hours are doubtful; check it and the scrape targets")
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
