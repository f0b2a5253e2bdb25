package export_test

import (
	"encoding/json"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// A ruleModel is the machine-readable form of FOCUS that the FinOps Foundation
// publishes with its validator.
type ruleModel struct {
	Rules map[string]*struct {
		Applicability []string `json:"ApplicabilityCriteria"`
		Criteria      struct {
			Sentence    string `json:"MustSatisfy"`
			Keyword     string `json:"Keyword"`
			Requirement check  `json:"Requirement"`
			Condition   check  `json:"Condition"`
		} `json:"ValidationCriteria"`
	} `json:"ModelRules"`
}

// A check is a predicate on a row. It is empty if a rule exists only as prose.
type check struct {
	Function string  `json:"CheckFunction"`
	Items    []check `json:"Items"`
	Rule     string  `json:"ModelRuleId"`
	Column   string  `json:"ColumnName"`
	Misnamed string  `json:"CheckCondition"` // One rule has this key for ColumnName.
	A        string  `json:"ColumnAName"`
	B        string  `json:"ColumnBName"`
	Result   string  `json:"ResultColumnName"`
	Value    any     `json:"Value"`
}

// features are the optional parts of FOCUS that apply to the export.
var features = []string{
	"ACCOUNT_NAMING_SUPPORTED", "PUBLIC_PRICE_LIST_SUPPORTED", "USAGE_MEASUREMENT_SUPPORTED", "UNIT_PRICING_SUPPORTED", "SUB_ACCOUNT_SUPPORTED",
	"BILLING_BASED_ON_PROVISIONED_RESOURCES_SUPPORTED", "RESOURCE_TYPE_ASSIGNMENT_SUPPORTED", "TAGGING_SUPPORTED",
}

// faultyRules check something other than their sentence says.
var faultyRules = []string{
	"InvoiceId-C-004-C",     // Demands null in every row.
	"InvoiceId-C-005-C",     // Demands a value in every row.
	"EffectiveCost-C-005-C", // Demands zero for all purchases, not only those that cover future charges.
}

// A validation applies a model to the rows of one file.
type validation struct {
	t       *testing.T
	model   *ruleModel
	applied map[string]bool      // The rules that tested a cell.
	pairs   map[[3]string]string // For CheckDistinctCount: the first value of column B for each value of column A.
}

// validate returns the violations and the number of rules that were applied.
func (m *ruleModel) validate(t *testing.T, rows []record) (violations []string, applied int) {
	v := &validation{t: t, model: m, applied: map[string]bool{}, pairs: map[[3]string]string{}}
	for _, row := range rows {
		violations = append(violations, v.rule("CostAndUsage-D-000-M", row)...)
	}
	slices.Sort(violations)
	return slices.Compact(violations), len(v.applied)
}

// rule returns the violations of a rule and of those that it refers to.
func (v *validation) rule(id string, row record) []string {
	rule, ok := v.model.Rules[id]
	if !ok {
		v.t.Fatalf("the model lacks rule %s", id)
	}
	c := &rule.Criteria
	unsupported := slices.ContainsFunc(rule.Applicability, func(f string) bool { return !slices.Contains(features, f) })
	if unsupported || c.Keyword == "MAY" || slices.Contains(faultyRules, id) || len(v.check("", &c.Condition, row)) > 0 {
		return nil
	}
	return v.check(id, &c.Requirement, row)
}

func (v *validation) check(id string, c *check, row record) (violations []string) {
	switch c.Function {
	case "":
		return nil
	case "CheckModelRule":
		return v.rule(c.Rule, row)
	case "AND", "OR":
		for i := range c.Items {
			found := v.check(id, &c.Items[i], row)
			if len(found) == 0 && c.Function == "OR" {
				return nil
			}
			violations = append(violations, found...)
		}
		return violations
	}
	if id != "" {
		v.applied[id] = true
	}
	if v.holds(c, row) {
		return nil
	}
	return []string{id}
}

func (v *validation) holds(c *check, row record) bool {
	cell, present := row[c.Column+c.Misnamed]
	switch c.Function {
	case "ColumnPresent":
		return present
	case "CheckValue":
		return v.equal(cell, c.Value)
	case "CheckNotValue":
		return !v.equal(cell, c.Value)
	case "CheckSameValue":
		return row[c.A] == row[c.B]
	case "CheckNotSameValue":
		return row[c.A] != row[c.B]
	case "CheckGreaterOrEqualThanValue":
		return cell == "" || number(v.t, cell).Cmp(number(v.t, fmt.Sprint(c.Value))) >= 0
	case "ColumnByColumnEqualsColumnValue":
		return new(big.Rat).Mul(number(v.t, row[c.A]), number(v.t, row[c.B])).Cmp(number(v.t, row[c.Result])) == 0
	case "CheckDistinctCount":
		key := [3]string{c.A, c.B, row[c.A]}
		if _, seen := v.pairs[key]; !seen {
			v.pairs[key] = row[c.B]
		}
		return v.pairs[key] == row[c.B]
	}
	return cell == "" || v.wellFormed(c.Function, cell)
}

func (v *validation) equal(cell string, value any) bool {
	switch value.(type) {
	case nil:
		return cell == ""
	case float64:
		return cell != "" && number(v.t, cell).Cmp(number(v.t, fmt.Sprint(value))) == 0
	}
	return cell == value
}

var (
	decimalFormat  = regexp.MustCompile(`^-?\d+(\.\d+)?$`)
	currencyFormat = regexp.MustCompile(`^[A-Z]{3}$`)
	unitFormat     = regexp.MustCompile(`^(\d+ )?[A-Z][A-Za-z]*(-(Seconds|Minutes|Hours|Days|Months|Years))?$`)
)

func (v *validation) wellFormed(function, cell string) bool {
	switch function {
	case "TypeString", "FormatString":
		return strings.TrimSpace(cell) != ""
	case "TypeDecimal", "FormatNumeric", "CheckDecimalValue":
		return decimalFormat.MatchString(cell)
	case "TypeDateTime", "FormatDateTime":
		_, err := time.Parse("2006-01-02T15:04:05Z", cell)
		return err == nil
	case "FormatCurrency", "CheckNationalCurrency":
		return currencyFormat.MatchString(cell) && cell != "XXX"
	case "FormatUnit":
		return unitFormat.MatchString(cell)
	case "FormatKeyValue":
		return json.Unmarshal([]byte(cell), new(map[string]string)) == nil
	}
	v.t.Fatalf("the model uses the unknown check %s", function)
	return false
}
