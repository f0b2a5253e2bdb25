package version

import (
	"fmt"
	"strings"

	"github.com/Masterminds/semver/v3"
)

// Semver is the Sprig function of that name, for values templates.
func Semver(text string) (*semver.Version, error) {
	if len(text) <= semver.MaxVersionLen {
		return semver.NewVersion(text)
	}
	// The library limits the length of a whole version, but not that of its suffixes.
	rest, metadata, hasMetadata := strings.Cut(text, "+")
	numbers, prerelease, hasPrerelease := strings.Cut(rest, "-")
	if hasMetadata && metadata == "" || hasPrerelease && prerelease == "" {
		return nil, semver.ErrInvalidSemVer
	}
	release, err := semver.NewVersion(numbers)
	if err != nil {
		return nil, err
	}
	v, err := release.SetPrerelease(prerelease)
	if err != nil {
		return nil, err
	}
	if v, err = v.SetMetadata(metadata); err != nil {
		return nil, err
	}
	return &v, nil
}

// SemverCompare is the Sprig function of that name. Unlike in a Requirement, "1.2" is a range.
func SemverCompare(constraint, text string) (bool, error) {
	if max(len(constraint), len(text)) > MaxRequirementLength {
		return false, fmt.Errorf("an argument exceeds the limit of %d characters", MaxRequirementLength)
	}
	ranges, err := parseRanges(constraint)
	if err != nil {
		return false, err
	}
	v, err := Semver(text)
	if err != nil {
		return false, err
	}
	return ranges.check(v), nil
}
