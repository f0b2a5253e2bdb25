// Package version parses and orders component versions, and matches them against
// requirements.
package version

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/Masterminds/semver/v3"
)

// MaxLength is the length of the longest version, which is that of an OCI tag.
const MaxLength = 128

const (
	number       = `(0|[1-9]\d*)`
	prereleaseID = `(?:0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*)`
	buildID      = `[0-9a-zA-Z-]+`
)

var syntax = regexp.MustCompile(`^v?` + number + `(?:\.` + number + `)?(?:\.` + number + `)?` +
	`(?:-(` + prereleaseID + `(?:\.` + prereleaseID + `)*))?(?:\+(` + buildID + `(?:\.` + buildID + `)*))?$`)

// A Version is a semantic version in OCM's relaxed form: it may start with "v"
// and omit the minor and patch numbers.
type Version struct {
	text   string
	parsed semver.Version
}

// Parse parses a version of at most [MaxLength] characters. Each number, also in
// the prerelease, must fit in 64 bits.
func Parse(text string) (Version, error) {
	if len(text) > MaxLength {
		return Version{}, fmt.Errorf("version is longer than %d characters", MaxLength)
	}
	m := syntax.FindStringSubmatch(text)
	if m == nil {
		return Version{}, fmt.Errorf("cannot parse version %q: use a semantic version such as 1.2.3", text)
	}
	var core [3]uint64
	// The library would order an oversized prerelease number as a word.
	for i, id := range slices.Concat(m[1:4], strings.Split(m[4], ".")) {
		if !numeric(id) {
			continue
		}
		n, err := strconv.ParseUint(id, 10, 64)
		if err != nil {
			return Version{}, fmt.Errorf("cannot parse version %q: %s does not fit in 64 bits", text, id)
		}
		if i < len(core) {
			core[i] = n
		}
	}
	return Version{text: text, parsed: *semver.New(core[0], core[1], core[2], m[4], m[5])}, nil
}

// String returns the version as it was written.
func (v Version) String() string { return v.text }

// IsPrerelease reports whether v has a prerelease, as 1.2.3-rc.1 does.
func (v Version) IsPrerelease() bool { return v.parsed.Prerelease() != "" }

// Compare orders by ascending SemVer precedence, which ignores build metadata.
func (v Version) Compare(other Version) int { return v.parsed.Compare(&other.parsed) }

// Equal reports whether the versions differ at most in spelling, as v1.2 and
// 1.2.0 do. Build metadata counts.
func (v Version) Equal(other Version) bool {
	return v.Compare(other) == 0 && v.parsed.Metadata() == other.parsed.Metadata()
}

// Forward reports whether a dependency may be updated between the versions without
// approval: to has the same text or a higher precedence. Another build of the same
// version is not forward, because its content differs and neither build is known to
// be newer.
func Forward(from, to Version) bool { return from.text == to.text || to.Compare(from) > 0 }

// BestFirst is a total order that sorts preferred versions first: by descending
// precedence, then without build metadata, by descending metadata, and by text.
func BestFirst(a, b Version) int {
	if c := b.Compare(a); c != 0 {
		return c
	}
	return cmp.Or(compareBuilds(a.parsed.Metadata(), b.parsed.Metadata()), cmp.Compare(a.text, b.text))
}

func compareBuilds(a, b string) int {
	if a == "" || b == "" {
		return cmp.Compare(a, b)
	}
	return slices.CompareFunc(strings.Split(b, "."), strings.Split(a, "."), compareIdentifiers)
}

// compareIdentifiers orders numbers of any size by value, and before words.
func compareIdentifiers(a, b string) int {
	switch {
	case numeric(a) && numeric(b):
		a = strings.TrimLeft(a, "0")
		b = strings.TrimLeft(b, "0")
		return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b))
	case numeric(a):
		return -1
	case numeric(b):
		return 1
	default:
		return cmp.Compare(a, b)
	}
}

func numeric(id string) bool { return id != "" && strings.Trim(id, "0123456789") == "" }
