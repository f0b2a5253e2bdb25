package api

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// parameters reads a query string and collects its errors, so that one response names
// every invalid parameter.
type parameters struct {
	values url.Values
	now    time.Time // Resolves last-month.
	known  []string
	causes []metav1.StatusCause

	ofAccount bool // The path names a BillingAccount.
}

func newParameters(query string) *parameters {
	p := &parameters{values: url.Values{}}
	for pair := range strings.SplitSeq(query, "&") { // One by one, because ParseQuery's error names no parameter.
		parsed, err := url.ParseQuery(pair)
		if err != nil {
			name, _, _ := strings.Cut(pair, "=")
			p.reject(name, err.Error())
		}
		for name := range parsed {
			p.values.Add(name, parsed.Get(name))
		}
	}
	p.values.Del("timeout") // client-go adds it for the API server.
	return p
}

func (p *parameters) reject(name, message string) {
	p.causes = append(p.causes, metav1.StatusCause{Type: metav1.CauseTypeFieldValueInvalid, Field: name, Message: message})
}

// err returns a 400 error if a parameter is invalid or was never read. Ignoring a
// misspelled one would return another report than the caller meant.
func (p *parameters) err() error {
	for _, name := range slices.Sorted(maps.Keys(p.values)) {
		if !slices.Contains(p.known, name) {
			p.reject(name, "this request takes only "+strings.Join(p.known, ", "))
		}
	}
	if len(p.causes) == 0 {
		return nil
	}
	messages := make([]string, len(p.causes))
	for i, c := range p.causes {
		messages[i] = fmt.Sprintf("parameter %q: %s", c.Field, c.Message)
	}
	err := Errorf(http.StatusBadRequest, "%s", strings.Join(messages, "; "))
	err.ErrStatus.Details.Causes = p.causes
	return err
}

func optional[T any](p *parameters, name string, fallback T, parse func(string) (T, error)) T {
	p.known = append(p.known, name)
	if !p.values.Has(name) {
		return fallback
	}
	value, err := parse(p.values.Get(name))
	if len(p.values[name]) > 1 {
		p.reject(name, "give it once; separate the items of a list with commas")
	} else if err != nil {
		p.reject(name, err.Error())
	}
	return value
}

func required[T any](p *parameters, name string, parse func(string) (T, error)) (value T) {
	if !p.values.Has(name) {
		p.reject(name, "it is required")
	}
	return optional(p, name, value, parse)
}

func (p *parameters) isTrue(name string) bool {
	return optional(p, name, "false", oneOf("true", "false")) == "true"
}

func (p *parameters) parsePeriod(text string) (bill.Period, error) {
	return bill.ParsePeriod(text, p.now)
}

func (p *parameters) parseRange(text string) (bill.Period, error) {
	return bill.ParseRange(text, p.now)
}

func (p *parameters) parseMonth(text string) (bill.Month, error) {
	return bill.ParseMonth(text, p.now)
}

// billPeriod reads period, or from and to. The default is the current month.
func (p *parameters) billPeriod() bill.Period {
	period := optional(p, "period", bill.MonthOf(p.now).Period(), p.parseRange)
	from := optional(p, "from", bill.Period{}, p.parsePeriod).From
	to := optional(p, "to", bill.Period{}, p.parsePeriod).From
	switch has := p.values.Has; {
	case !has("from") && !has("to"):
		return period
	case has("period"):
		p.reject("period", "use either period, or from and to")
	case !has("from"):
		p.reject("from", `it is required with "to"`)
	case !has("to"):
		p.reject("to", `it is required with "from"`)
	case !to.IsZero() && !from.Before(to):
		p.reject("to", `it is exclusive and must be after "from": January is from=2027-01&to=2027-02`)
	}
	return bill.Period{From: from, To: to}
}

// check rejects a parameter that conflicts with others, if those are valid.
func (p *parameters) check(name string, err error) {
	if err != nil && len(p.causes) == 0 {
		p.reject(name, err.Error())
	}
}

func oneOf[T ~string](allowed ...T) func(string) (T, error) {
	return func(text string) (T, error) {
		if !slices.Contains(allowed, T(text)) {
			return "", fmt.Errorf("invalid value %q: use one of %v", text, allowed)
		}
		return T(text), nil
	}
}

func parseSubscription(text string) (string, error) {
	_, err := bill.ParseReference(text)
	return text, err
}

func parseSubscriptions(text string) ([]string, error) {
	all := strings.Split(text, ",")
	for _, each := range all {
		if _, err := bill.ParseReference(each); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// parseKeys limits the keys, because the memory of a report grows with their number.
func parseKeys(text string) ([]bill.Key, error) {
	const maxKeys = 16
	if strings.Count(text, ",") >= maxKeys {
		return nil, fmt.Errorf("use at most %d keys", maxKeys)
	}
	return bill.ParseKeys(text)
}

func parseCount(text string) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil {
		return 0, fmt.Errorf("invalid value %q: use a whole number, such as 12", text)
	}
	return n, nil
}

func parseNumber(text string) (string, error) {
	if text == "" || !utf8.ValidString(text) || strings.ContainsRune(text, 0) {
		return "", fmt.Errorf("invalid value %q: use a statement number, such as default-000001", text)
	}
	return text, nil
}
