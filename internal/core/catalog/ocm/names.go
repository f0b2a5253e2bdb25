package ocm

import (
	"regexp"
	"strings"
)

const (
	repositoryMarker = "component-descriptors/"
	buildSeparator   = ".build-"

	number     = `(0|[1-9]\d*)`
	prerelease = `(0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*)`
)

// The first three patterns are equivalent to those in OCM's JSON schema.
var (
	componentNamePattern = regexp.MustCompile(`^[a-z][-a-z0-9]*(\.[a-z][-a-z0-9]*)*\.[a-z]{2,}(/[a-z][-a-z0-9_]*(\.[a-z][-a-z0-9_]*)*)+$`)
	versionPattern       = regexp.MustCompile(`^v?` + number + `(\.` + number + `){0,2}(-` + prerelease + `(\.` + prerelease + `)*)?(\+[0-9a-zA-Z-]+(\.[0-9a-zA-Z-]+)*)?$`)
	elementNamePattern   = regexp.MustCompile(`^[a-z0-9][-_+a-z0-9]*[a-z0-9]$`)
	typeVersionPattern   = regexp.MustCompile(`/v\d+((alpha|beta)\d+)?$`)
)

// IsComponentName reports whether name is a valid component name.
func IsComponentName(name string) bool {
	return len(name) <= 255 && componentNamePattern.MatchString(name)
}

// IsVersion reports whether text is a semantic version. OCM allows a leading "v"
// and missing minor and patch numbers.
func IsVersion(text string) bool { return versionPattern.MatchString(text) }

// Tag returns the OCI tag of a version. Tags cannot contain "+".
func Tag(version string) string { return strings.ReplaceAll(version, "+", buildSeparator) }

// IsVersionTag reports whether some version has this tag. Several can, so the
// version itself must be taken from the descriptor.
func IsVersionTag(tag string) bool {
	return IsVersion(tag) || IsVersion(strings.Replace(tag, buildSeparator, "+", 1))
}

// Repository is the OCI repository that holds the versions of a component.
type Repository struct {
	// SubPath is an optional prefix, without leading or trailing slashes.
	SubPath   string
	Component string
}

// ParseRepository reverses Repository.Path. It returns false for other repositories.
func ParseRepository(path string) (Repository, bool) {
	subPath, component, ok := strings.Cut("/"+path, "/"+repositoryMarker)
	return Repository{SubPath: strings.TrimPrefix(subPath, "/"), Component: component}, ok && component != ""
}

// Path returns the repository's name in the registry.
func (r Repository) Path() string {
	return strings.TrimPrefix(r.SubPath+"/"+repositoryMarker+r.Component, "/")
}
