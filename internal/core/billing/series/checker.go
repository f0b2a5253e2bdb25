package series

import (
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// maxNameBytes is the longest name of a Kubernetes object.
const maxNameBytes = 253

// ErrLimit is wrapped by the errors for too many series or classes.
var ErrLimit = errors.New("limit exceeded")

var errTooManySeries = fmt.Errorf("%w: the query returns more than %d series; aggregate or narrow it, or split the meter", ErrLimit, meter.MaxSeries)

// A Key is the workload and class that a series is billed to. Missing labels are empty.
type Key struct {
	Namespace, ControllerKind, Controller, Pod, Class string
}

// A Checker validates the series of one result.
type Checker struct {
	classLabel string
	series     int
	classes    map[string]struct{}
}

// NewChecker returns a Checker for a meter.
func NewChecker(d *Definition) *Checker {
	return &Checker{classLabel: d.ClassLabel, classes: map[string]struct{}{}}
}

// key returns the Key of a series without validating it.
func (c *Checker) key(ls Labels) Key {
	return Key{ls.Get(NamespaceLabel), ls.Get("controller_kind"), ls.Get("controller"), ls.Get("pod"), ls.Get(c.classLabel)}
}

// Admit counts a series and returns its Key. It fails past a limit, for a label that cannot
// be stored, and for an invalid sample at or after from, in Unix milliseconds.
func (c *Checker) Admit(s *Series, from int64) (Key, error) {
	c.series++
	if c.series > meter.MaxSeries {
		return Key{}, errTooManySeries
	}
	for _, bad := range s.Invalid {
		if bad.At >= from {
			return Key{}, fmt.Errorf("series %s has the value %s at %s, which cannot be billed; exclude it in the query",
				s.Labels, printable(bad.Text), time.UnixMilli(bad.At).UTC().Format(time.RFC3339))
		}
	}

	k := c.key(s.Labels)
	for _, l := range [...]Label{{NamespaceLabel, k.Namespace}, {"controller_kind", k.ControllerKind}, {"controller", k.Controller}, {"pod", k.Pod}} {
		if len(l.Value) > maxNameBytes || strings.ContainsFunc(l.Value, unicode.IsControl) {
			return Key{}, fmt.Errorf("label %s of series %s must have at most %d bytes and no control characters; replace it or exclude the series", l.Name, s.Labels, maxNameBytes)
		}
	}
	if _, known := c.classes[k.Class]; known || k.Class == "" {
		return k, nil
	}
	if utf8.RuneCountInString(k.Class) > meter.MaxClassRunes || strings.ContainsFunc(k.Class, unicode.IsControl) {
		return Key{}, fmt.Errorf("label %s of series %s must have at most %d characters and no control characters; replace it or choose another classLabel",
			c.classLabel, s.Labels, meter.MaxClassRunes)
	}
	c.classes[k.Class] = struct{}{}
	if len(c.classes) > meter.MaxClasses {
		return Key{}, fmt.Errorf("%w: label %s has more than %d values; choose a classLabel with fewer, or narrow the query", ErrLimit, c.classLabel, meter.MaxClasses)
	}
	return k, nil
}

// attributes reports whether a label is part of the Key.
func (c *Checker) attributes(label string) bool {
	return label == NamespaceLabel || label == "pod" || label == "controller" || label == "controller_kind" || label == c.classLabel
}
