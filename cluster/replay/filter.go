package replay

import (
	"fmt"
	"slices"
	"strings"
)

// A filter is a conjunction of conditions in the filter language that OpenCost has
// supported since 2025. For example, namespace:"shop","ml"+pod!<~:"web-" selects
// the pods in shop or ml whose names do not start with "web-".
type filter []condition

// A condition matches if a property matches any of values, or none if not is set.
type condition struct {
	field  string
	holds  func(value, want string) bool
	not    bool
	values []string
}

// fields maps filter fields to allocation properties.
var fields = map[string]string{
	"cluster": "cluster", "node": "node", "namespace": "namespace", "pod": "pod", "container": "container",
	"controllerKind": "controllerKind", "controllerName": "controller",
}

// operators are tried in order. None is a prefix of a later one.
var operators = []struct {
	text  string
	holds func(value, want string) bool
}{
	{"<~:", strings.HasPrefix},
	{"~>:", strings.HasSuffix},
	{"~:", strings.Contains},
	{":", func(value, want string) bool { return value == want }},
}

// parseFilter parses conditions on simple properties joined by "+". It rejects the
// rest of the language.
func parseFilter(text string) (filter, error) {
	var f filter
	for rest := text; rest != ""; {
		c, after, err := parseCondition(rest)
		if err != nil {
			return nil, fmt.Errorf("cannot read filter %q: %w", text, err)
		}
		f = append(f, c)
		if rest = after; rest == "" {
			break
		}
		var more bool
		rest, more = strings.CutPrefix(rest, "+")
		if !more || rest == "" {
			return nil, fmt.Errorf("cannot read filter %q: want a condition after a plus, got %q", text, after)
		}
	}
	return f, nil
}

func parseCondition(text string) (c condition, rest string, err error) {
	end := strings.IndexAny(text, "!<~:")
	if end < 0 {
		return c, "", fmt.Errorf("%q has no operator", text)
	}
	field, known := fields[text[:end]]
	if !known {
		return c, "", fmt.Errorf("unsupported field %q", text[:end])
	}
	c.field = field
	rest, c.not = strings.CutPrefix(text[end:], "!")
	for _, o := range operators {
		if after, is := strings.CutPrefix(rest, o.text); is {
			c.holds = o.holds
			rest = after
			break
		}
	}
	if c.holds == nil {
		return c, "", fmt.Errorf("invalid operator in %q", rest)
	}

	for {
		quoted, is := strings.CutPrefix(rest, `"`)
		value, after, ends := strings.Cut(quoted, `"`)
		if !is || !ends {
			return c, "", fmt.Errorf("want a value in quotes, got %q", rest)
		}
		c.values = append(c.values, value)
		next, more := strings.CutPrefix(after, ",")
		rest = next
		if !more {
			return c, after, nil
		}
	}
}

// matches reports whether an allocation's properties satisfy all conditions.
func (f filter) matches(properties map[string]any) bool {
	for _, c := range f {
		// OpenCost uses a placeholder for missing properties.
		value, present := properties[c.field].(string)
		if !present {
			value = "__unallocated__"
		}
		if slices.ContainsFunc(c.values, func(want string) bool { return c.holds(value, want) }) == c.not {
			return false
		}
	}
	return true
}
