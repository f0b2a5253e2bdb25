package series

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// ErrNotSelector is returned for a Counter whose query is more than a series selector.
var ErrNotSelector = errors.New(`a Counter's query must be a series selector such as http_requests_total{job="api"}, ` +
	"without functions, operators, ranges or offsets; select the raw counter, or use type Gauge")

const (
	space  = `(?:\s|#[^\n]*(?:\n|$))*`
	quoted = `"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|` + "`[^`]*`"
)

var (
	selectorStart = regexp.MustCompile(`^` + space + `([a-zA-Z_:][a-zA-Z0-9_:]*)?` + space + `(\{)?` + space)
	selectorEnd   = regexp.MustCompile(`^\}` + space)
	nextMatcher   = regexp.MustCompile(`^([a-zA-Z_][a-zA-Z0-9_]*|` + quoted + `)` + space + `(?:(=~|!~|!=|=)` + space + `(` + quoted + `))?` + space + `(,?)` + space)
	plainLabel    = regexp.MustCompile(`^[a-zA-Z_][a-zA-Z0-9_]*$`)
)

// A Selector is a PromQL series selector.
type Selector struct {
	name     string // Before the braces.
	matchers []matcher
}

// A matcher holds its parts as they are written. A quoted metric name has only a label.
type matcher struct{ label, operator, value string }

// ParseSelector splits a selector into its matchers, which Prometheus validates. The only
// error is [ErrNotSelector].
func ParseSelector(query string) (Selector, error) {
	s, rest, ok := cutSelector(query)
	if !ok || rest != "" {
		return Selector{}, ErrNotSelector
	}
	return s, nil
}

// cutSelector splits text after a leading selector and the space around it.
func cutSelector(text string) (s Selector, rest string, ok bool) {
	start := selectorStart.FindStringSubmatch(text)
	s.name = start[1]
	rest = text[len(start[0]):]
	if start[2] == "" {
		return s, rest, s.name != ""
	}
	for more := true; more; {
		m := nextMatcher.FindStringSubmatch(rest)
		if m == nil {
			break
		}
		s.matchers = append(s.matchers, matcher{m[1], m[2], m[3]})
		rest = rest[len(m[0]):]
		more = m[4] != ""
	}
	end := selectorEnd.FindString(rest)
	return s, rest[len(end):], end != ""
}

// String returns the selector without comments.
func (s Selector) String() string {
	parts := make([]string, len(s.matchers))
	for i, m := range s.matchers {
		parts[i] = m.label + m.operator + m.value
	}
	return s.name + "{" + strings.Join(parts, ",") + "}"
}

// Metric returns the name of the metric, or "" if the selector can match several.
func (s Selector) Metric() string {
	for _, m := range s.matchers {
		switch {
		case m.label == NameLabel && m.operator == "=":
			return m.value[1 : len(m.value)-1]
		case m.operator == "":
			return strings.Trim(m.label, "\"'`")
		}
	}
	return s.name
}

// requires reports whether the selector has the matcher label="value".
func (s Selector) requires(label, value string) bool {
	return slices.ContainsFunc(s.matchers, func(m matcher) bool {
		return m.label == label && m.operator == "=" && m.value[1:len(m.value)-1] == value
	})
}

// restricts reports whether the selector has a matcher for a label.
func (s Selector) restricts(label string) bool {
	return slices.ContainsFunc(s.matchers, func(m matcher) bool { return m.label == label })
}

// cAdvisor reports whether the selector is for cAdvisor's metrics.
func (s Selector) cAdvisor() bool {
	const prefix = "container_"
	return strings.HasPrefix(s.Metric(), prefix) || slices.ContainsFunc(s.matchers, func(m matcher) bool {
		return m.label == NameLabel && m.operator == "=~" && strings.HasPrefix(m.value[1:], prefix)
	})
}

// Narrow restricts s to the label values of the given series, so that it matches them and few
// others. A label that some of them lack is not restricted.
func (s Selector) Narrow(to []Labels) Selector {
	s.matchers = slices.Clone(s.matchers)
	for _, l := range to[0] {
		values := make([]string, len(to))
		for i := range to {
			values[i] = regexp.QuoteMeta(to[i].Get(l.Name))
		}
		slices.Sort(values)
		if l.Name != NameLabel && values[0] != "" && plainLabel.MatchString(l.Name) {
			s.matchers = append(s.matchers, matcher{l.Name, "=~", strconv.Quote(strings.Join(slices.Compact(values), "|"))})
		}
	}
	return s
}

// StartTimes returns a query for the latest start time of each counter within the last
// [Lead], or "" if start times are unknown. s is the parsed query of d.
func (d *Definition) StartTimes(s Selector) string {
	starts, err := ParseSelector(d.StartTimeQuery)
	switch {
	case d.StartTimeQuery == "" && !s.cAdvisor():
		return ""
	case d.StartTimeQuery == "":
		starts = Selector{name: "container_start_time_seconds", matchers: slices.DeleteFunc(slices.Clone(s.matchers), func(m matcher) bool {
			return !slices.Contains([]string{NamespaceLabel, "pod", "container", "image", "id", "name", "job"}, m.label)
		})}
	case err != nil:
		return "max_over_time((" + d.StartTimeQuery + "\n)[5m:15s])"
	}
	return "max_over_time(" + starts.String() + "[5m])"
}
