package series

import (
	"errors"
	"fmt"
	"strings"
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
	ownerLabel string
	classLabel string
	series     int
	classes    map[string]struct{}
}

// NewChecker returns a Checker for a meter.
func NewChecker(d *Definition) *Checker {
	return &Checker{ownerLabel: d.Owner(), classLabel: d.ClassLabel, classes: map[string]struct{}{}}
}

// key returns the Key of a series without validating it.
func (c *Checker) key(ls Labels) Key {
	return Key{ls.Get(c.ownerLabel), ls.Get("controller_kind"), ls.Get("controller"), ls.Get("pod"), ls.Get(c.classLabel)}
}

// Admit counts a series and returns its Key, also with an error. It fails with [ErrLimit] past a
// limit, and otherwise for a label that cannot be stored or an invalid sample at or after from,
// in Unix milliseconds.
func (c *Checker) Admit(s *Series, from int64) (Key, error) {
	k, err := c.admitLabels(s.Labels)
	if err != nil {
		return k, err
	}
	for _, bad := range s.Invalid {
		if bad.At >= from {
			return k, errors.New(describeInvalid(s.Labels, bad))
		}
	}
	return k, nil
}

func (c *Checker) admitLabels(ls Labels) (Key, error) {
	k := c.key(ls)
	c.series++
	if c.series > meter.MaxSeries {
		return k, errTooManySeries
	}
	for _, l := range [...]Label{{c.ownerLabel, k.Namespace}, {"controller_kind", k.ControllerKind}, {"controller", k.Controller}, {"pod", k.Pod}} {
		if !isName(l.Value) {
			return k, fmt.Errorf("label %s of series %s must have at most %d bytes and no control characters; replace it or exclude the series", l.Name, ls, maxNameBytes)
		}
	}
	if _, known := c.classes[k.Class]; known || k.Class == "" {
		return k, nil
	}
	if !isClass(k.Class) {
		return k, fmt.Errorf("label %s of series %s must have at most %d characters and no control characters; replace it or choose another classLabel",
			c.classLabel, ls, meter.MaxClassRunes)
	}
	c.classes[k.Class] = struct{}{}
	if len(c.classes) > meter.MaxClasses {
		return k, fmt.Errorf("%w: label %s has more than %d values; choose a classLabel with fewer, or narrow the query", ErrLimit, c.classLabel, meter.MaxClasses)
	}
	return k, nil
}

func isName(text string) bool {
	return len(text) <= maxNameBytes && !strings.ContainsFunc(text, unicode.IsControl)
}

func isClass(text string) bool {
	return utf8.RuneCountInString(text) <= meter.MaxClassRunes && !strings.ContainsFunc(text, unicode.IsControl)
}

// attributes reports whether a label is part of the Key.
func (c *Checker) attributes(label string) bool {
	return label == c.ownerLabel || label == "pod" || label == "controller" || label == "controller_kind" || label == c.classLabel
}
