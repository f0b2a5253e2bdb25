package version

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
)

// MaxRequirementLength is the length of the longest requirement.
const MaxRequirementLength = 256

// A Requirement is an exact version or a range. The zero value matches nothing.
type Requirement struct {
	text   string
	exact  Version
	ranges alternatives
}

// ParseRequirement parses a requirement. A version, with or without a leading
// "=", is exact: "1.2" means 1.2.0, not 1.2.x. Other text must be a range in the
// syntax of Masterminds/semver.
func ParseRequirement(text string) (Requirement, error) {
	if len(text) > MaxRequirementLength {
		return Requirement{}, fmt.Errorf("requirement is longer than %d characters", MaxRequirementLength)
	}
	text = strings.TrimSpace(text)
	if pin := strings.TrimSpace(strings.TrimPrefix(text, "=")); syntax.MatchString(pin) {
		exact, err := Parse(pin)
		if err != nil {
			return Requirement{}, err
		}
		return Requirement{text: text, exact: exact}, nil
	}
	ranges, err := parseRanges(text)
	if err != nil {
		// The library's error only repeats the text, unquoted.
		return Requirement{}, fmt.Errorf("cannot parse %q: use a version or a range, such as 1.2.3, ^1.2.0 or >=1.2 <2", text)
	}
	return Requirement{text: text, ranges: ranges}, nil
}

// String returns the requirement as it was written, without surrounding spaces.
func (r Requirement) String() string { return r.text }

// Exact returns the pinned version, or false for a range.
func (r Requirement) Exact() (Version, bool) { return r.exact, r.exact.text != "" }

// Matches reports whether v satisfies r. A range ignores build metadata, and
// matches prereleases only if it contains one, as "^1.2.0-0" does.
func (r Requirement) Matches(v Version) bool {
	if r.ranges != nil {
		return r.ranges.check(&v.parsed)
	}
	return r.text != "" && r.exact.Equal(v)
}

// ExcludesAsPrerelease reports whether r is a range that rejects the prerelease v
// but accepts the release that v precedes.
func (r Requirement) ExcludesAsPrerelease(v Version) bool {
	return r.ranges != nil && v.IsPrerelease() && !r.Matches(v) &&
		r.ranges.check(semver.New(v.parsed.Major(), v.parsed.Minor(), v.parsed.Patch(), "", ""))
}

// alternatives match a version if any of them does.
type alternatives []*semver.Constraints

// parseRanges parses text with any number of "||". The library accepts only 32 groups at
// once, and MaxRequirementLength allows more.
func parseRanges(text string) (alternatives, error) {
	whole, err := semver.NewConstraint(text)
	if !errors.Is(err, semver.ErrTooManyConstraintGroups) {
		return alternatives{whole}, err
	}
	groups := strings.Split(text, "||")
	ranges := make(alternatives, len(groups))
	for i, group := range groups {
		if ranges[i], err = semver.NewConstraint(group); err != nil {
			return nil, err
		}
	}
	return ranges, nil
}

func (a alternatives) check(v *semver.Version) bool {
	return slices.ContainsFunc(a, func(c *semver.Constraints) bool { return c.Check(v) })
}
