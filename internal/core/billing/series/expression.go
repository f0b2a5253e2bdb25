package series

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const identifier = `[a-zA-Z_:][a-zA-Z0-9_:]*`

var (
	// notSelector matches the tokens that could be mistaken for a metric's name, or contain one.
	notSelector = regexp.MustCompile(`^(?:` + strings.Join([]string{
		`#[^\n]*`,
		`\[[^\]]*\]`,           // A range.
		`[0-9.][0-9a-zA-Z_.]*`, // A number or a duration.
		`(?i:by|without|on|ignoring|group_left|group_right)` + space + `\((?:` + quoted + `|#[^\n]*|[^)])*\)`,
	}, "|") + `)`)
	stringLiteral = regexp.MustCompile(`^(?:` + quoted + `)`)
	word          = regexp.MustCompile(`^` + identifier)
	arguments     = regexp.MustCompile(`^` + space + `(?:\(|(?i:by|without)\b)`)

	keywords = []string{"and", "or", "unless", "atan2", "bool", "offset", "group_left", "group_right", "inf", "nan"}
)

// An expression holds the parts of a PromQL expression that say which series it reads.
type expression struct {
	selectors []Selector // Each once, in the order of the text.
	literals  []string   // The strings outside selectors, without their quotes.
}

// scan does not validate the expression, which Prometheus does.
func scan(text string) expression {
	var e expression
	for text != "" {
		text = e.next(text)
	}
	return e
}

// next consumes one token.
func (e *expression) next(text string) (rest string) {
	if token := notSelector.FindString(text); token != "" {
		return text[len(token):]
	}
	if token := stringLiteral.FindString(text); token != "" {
		e.literals = append(e.literals, token[1:len(token)-1])
		return text[len(token):]
	}
	name := word.FindString(text)
	if name == "" && text[0] != '{' {
		return text[1:]
	}
	if slices.Contains(keywords, strings.ToLower(name)) || arguments.MatchString(text[len(name):]) {
		return text[len(name):]
	}
	s, rest, ok := cutSelector(text)
	if ok && !slices.ContainsFunc(e.selectors, func(known Selector) bool { return known.String() == s.String() }) {
		e.selectors = append(e.selectors, s)
	}
	return rest
}

// Selectors returns the selectors in a PromQL expression, each once, without ranges and offsets.
func Selectors(expr string) []Selector { return scan(expr).selectors }

// Sources returns the selectors of the series that can raise the usage: those of the query and
// of the minimum.
func (d *Definition) Sources() []Selector {
	return slices.Concat(Selectors(d.Query), Selectors(d.MinimumQuery))
}

// rewritesOwner reports whether a query may set the namespace itself, as with label_replace.
// The labels of the raw series then do not say who is billed.
func (d *Definition) rewritesOwner(query string) bool {
	return slices.Contains(scan(query).literals, d.Owner())
}

// aggregate returns an aggregation of expr by labels.
func aggregate(operator, expr string, labels ...string) string {
	names := make([]string, len(labels))
	for i, label := range labels {
		names[i] = label
		if !plainLabel.MatchString(label) {
			names[i] = strconv.Quote(label)
		}
	}
	return operator + " by (" + strings.Join(names, ",") + ") (" + expr + ")"
}
