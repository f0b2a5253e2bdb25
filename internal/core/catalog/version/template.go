package version

import (
	"fmt"

	"github.com/Masterminds/semver/v3"
)

// Semver is the Sprig function of that name, for values templates.
func Semver(text string) (*semver.Version, error) { return semver.NewVersion(text) }

// SemverCompare is the Sprig function of that name. Unlike in a Requirement, "1.2" is a range.
func SemverCompare(constraint, text string) (bool, error) {
	if max(len(constraint), len(text)) > MaxRequirementLength {
		return false, fmt.Errorf("an argument exceeds the limit of %d characters", MaxRequirementLength)
	}
	c, err := semver.NewConstraint(constraint)
	if err != nil {
		return false, err
	}
	v, err := Semver(text)
	return err == nil && c.Check(v), err
}
