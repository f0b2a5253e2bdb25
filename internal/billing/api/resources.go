package api

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/explain"
	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
)

// A responder computes and writes the report of one request.
type responder func(ctx context.Context, from Database, w http.ResponseWriter) error

// parsers read the parameters of each resource. Their result is valid only if
// parameters.err then returns nil.
var parsers = map[Resource]func(*parameters) responder{
	Bills: parseBill, Explanations: parseExplanation, Exports: parseExport, Impacts: parseImpact, Margins: parseMargin, Statements: parseStatements,
}

// accountParsers replace parsers on the path of a BillingAccount.
var accountParsers = map[Resource]func(*parameters) responder{
	Bills: parseBill, Explanations: parseAccountExplanation, Exports: parseExport, Statements: parseStatements,
}

func respondJSON(report func(context.Context, Database) (any, error)) responder {
	return func(ctx context.Context, from Database, w http.ResponseWriter) error {
		body, err := report(ctx, from)
		if err != nil {
			return err
		}
		return json.NewEncoder(w).Encode(body)
	}
}

func parseBill(p *parameters) responder {
	q := report.Query{Period: p.billPeriod(), By: optional(p, "by", nil, parseKeys), Accrued: p.isTrue("accrued"), Now: p.now}
	if before := optional(p, "compare", bill.Period{}, p.parseRange); !before.To.IsZero() {
		if q.By == nil {
			q.By = []bill.Key{bill.BySubscription, bill.ByMeter}
		}
		c := report.Comparison{Before: before, After: q.Period, By: q.By, Accrued: q.Accrued, SameDays: p.isTrue("same-days"), Now: p.now}
		p.check("same-days", c.Check())
		return respondJSON(func(ctx context.Context, from Database) (any, error) {
			d, err := from.Diff(ctx, c)
			if err != nil {
				return nil, err
			}
			if !slices.Contains(q.By, bill.BySubscription) {
				clear(d.Names)
			}
			meters := meterSet{}
			for _, item := range d.Items {
				meters.add(item.Keys[bill.ByMeter])
			}
			described, err := meters.describe(ctx, from)
			if err != nil {
				return nil, err
			}
			return diffBody{Diff: d, meterDescriptions: described, Names: d.Names}, nil
		})
	}
	if !p.ofAccount { // Resolving it would tell whether another customer has that Subscription.
		q.Subscription = optional(p, "subscription", "", parseSubscription)
	}
	q.FinalOnly = p.isTrue("final-only")
	q.Forecast = p.isTrue("forecast")
	n := optional(p, "months", 0, parseCount)
	if p.values.Has("months") {
		var err error
		q, err = q.Trend(n)
		p.check("months", err)
	}
	p.check("forecast", q.CheckForecast(p.now))
	p.check("accrued", q.CheckAccrued())
	if q.By == nil {
		return respondJSON(func(ctx context.Context, from Database) (any, error) { return from.Bill(ctx, q) })
	}
	return func(ctx context.Context, from Database, w http.ResponseWriter) error {
		groups, err := from.Groups(ctx, q)
		if err != nil {
			return err
		}
		return writeGroups(ctx, from, w, groups)
	}
}

// writeGroups encodes one group at a time, because a month can have a million.
func writeGroups(ctx context.Context, from Database, w io.Writer, groups Groups) error {
	head, err := json.Marshal(groups.Summary)
	if err != nil {
		return err
	}
	out := bufio.NewWriter(w) // It keeps the first write error.
	encoder := json.NewEncoder(out)
	names := map[string]string{}
	meters := meterSet{}
	separator := ""
	fmt.Fprintf(out, `%s,"items":[`, bytes.TrimSuffix(head, []byte("}")))
	for group := range groups.Items {
		if uid, ok := group.Keys[bill.BySubscription]; ok {
			names[uid] = groups.Name(uid)
		}
		meters.add(group.Keys[bill.ByMeter])
		fmt.Fprint(out, separator)
		if err := encoder.Encode(group); err != nil {
			return err
		}
		separator = ","
	}
	fmt.Fprint(out, `],"names":`)
	if err := encoder.Encode(names); err != nil {
		return err
	}
	described, err := meters.describe(ctx, from)
	if err != nil {
		return err
	}
	if len(described.CustomMeters) > 0 {
		fmt.Fprint(out, `,"customMeters":`)
		if err := encoder.Encode(described.CustomMeters); err != nil {
			return err
		}
	}
	fmt.Fprintln(out, "}")
	return out.Flush()
}

func parseExplanation(p *parameters) responder {
	q := explain.Request{
		Subscription: required(p, "subscription", parseSubscription),
		Period:       required(p, "period", p.parsePeriod),
		Meter:        optional(p, "meter", "", parseSource),
	}
	return respondJSON(func(ctx context.Context, from Database) (any, error) {
		if err := p.checkSource(ctx, from, q.Meter); err != nil {
			return nil, err
		}
		r, err := from.Explain(ctx, q)
		if err != nil {
			return nil, err
		}
		meters := meterSet{}
		for name := range r.Meters {
			meters.add(name)
		}
		meters.add(string(q.Meter))
		described, err := meters.describe(ctx, from)
		if err != nil {
			return nil, err
		}
		return explanationBody{Report: r, meterDescriptions: described, Holders: r.Holders}, nil
	})
}

func parseAccountExplanation(p *parameters) responder {
	month := required(p, "period", p.parseMonth)
	return respondJSON(func(ctx context.Context, from Database) (any, error) {
		a, err := from.ExplainAccount(ctx, month)
		if err != nil {
			return nil, err
		}
		meters := meterSet{}
		for i := range a.Steps {
			meters.add(a.Steps[i].Meter)
		}
		described, err := meters.describe(ctx, from)
		if err != nil {
			return nil, err
		}
		return accountBody{Account: a, meterDescriptions: described}, nil
	})
}

func parseImpact(p *parameters) responder {
	subscriptions := required(p, "subscription", parseSubscriptions)
	return respondJSON(func(ctx context.Context, from Database) (any, error) {
		i, err := from.Impact(ctx, subscriptions)
		if err != nil {
			return nil, err
		}
		return impactBody{Impact: i, Total: i.Total, OrphanNames: append([]string{}, i.OrphanNames...), Warnings: append([]string{}, i.Warnings...)}, nil
	})
}

var exportTypes = map[export.Format]string{export.CSV: "text/csv; charset=utf-8", export.Parquet: "application/vnd.apache.parquet"}

func parseExport(p *parameters) responder {
	q := export.Request{
		Month:              required(p, "period", p.parseMonth),
		Format:             optional(p, "format", export.CSV, oneOf(export.CSV, export.Parquet)),
		Granularity:        optional(p, "granularity", focus.Day, oneOf(focus.Granularities()...)),
		Version:            optional(p, "focus-version", focus.V12, oneOf(focus.Versions()...)),
		IncludeProvisional: p.isTrue("include-provisional"),
	}
	return func(ctx context.Context, from Database, w http.ResponseWriter) error {
		w.Header().Set("Content-Type", exportTypes[q.Format])
		w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="focus-%s.%s"`, q.Month, q.Format))
		_, err := from.Export(ctx, q, w)
		return err
	}
}
