package inspect

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// allowanceWarnings reports the meters for which both Offerings of a replacement have an allowance
// or tiers. Monthly terms are not prorated, so the month of the change gets both. A successor to
// the same Offering shares the terms of its predecessor.
func (p *planner) allowanceWarnings() ([]string, error) {
	month := bill.MonthOf(p.At)
	if p.At.Equal(month.Start()) {
		return nil, nil
	}
	var found []string
	inputs := p.inputs(p.Now)
	for _, r := range p.replacements {
		from := inputs[r.old].Self.Offering
		to := inputs[r.next].Self.Offering
		start := activePeriod(&p.before[r.old], p.scheduled[r.old]).ActivatedAt
		if from == to || start.IsZero() || !start.Before(p.At) {
			continue
		}
		before, err := allowances(inputs[r.old])
		if err != nil {
			return nil, err
		}
		after, err := allowances(inputs[r.next])
		if err != nil {
			return nil, err
		}
		for _, name := range slices.Sorted(maps.Keys(before)) {
			if after[name] != "" {
				found = append(found, fmt.Sprintf("%s: %s gets the monthly terms of %s twice, each in full: %s from %s, and %s from %s; to avoid that, use --at %s",
					p.before[r.old].Key, month, name, before[name], from, after[name], to, month.End().Format(time.DateOnly)))
			}
		}
	}
	return found, nil
}

// allowances describes the included quantity and the tiers of each meter that has either.
func allowances(in gate.Input) (map[meter.Name]string, error) {
	var spec struct {
		Pricing contract.Pricing `json:"pricing"`
	}
	if err := json.Unmarshal([]byte(cmp.Or(billedSpec(in), "{}")), &spec); err != nil {
		return nil, fmt.Errorf("cannot read the monthly terms of Offering %s: %w", in.Self.Offering, err)
	}
	described := map[meter.Name]string{}
	for name, terms := range spec.Pricing.Terms() {
		var parts []string
		unit := ""
		if terms.PerMonth() {
			unit = " unit-months"
		}
		if terms.Included.Sign() > 0 {
			parts = append(parts, terms.Included.String()+unit+" included")
		}
		if len(terms.Tiers.Steps) > 1 {
			parts = append(parts, "tiers that count from zero")
		}
		if len(parts) > 0 {
			described[name] = strings.Join(parts, " with ")
		}
	}
	return described, nil
}
