package entry

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"strings"
)

const (
	// Names are also used as label values, which have this limit.
	maxNameLength    = 63
	maxVersionLength = 24
)

var separatorPattern = regexp.MustCompile(`[^a-z0-9]+`)

// ComponentObjectName returns the Kubernetes name for an OCM component name.
func ComponentObjectName(component string) string { return objectName(component, "", component) }

// ObjectName returns the Kubernetes name of the component version. Its hash suffix
// keeps apart versions such as 1.2.3+a and 1.2.3-a, and names that were shortened.
func (id ID) ObjectName() string {
	return objectName(id.Component, "-"+slug(id.Version, maxVersionLength), id.String())
}

// Labels returns the Kubernetes labels for an entry found through the named Registry object.
func (e *Entry) Labels(registry string) map[string]string {
	if len(registry) > maxNameLength {
		registry = objectName(registry, "", registry)
	}
	_, hex, _ := strings.Cut(e.ManifestDigest, ":")
	return map[string]string{
		"solar.opendefense.cloud/component": ComponentObjectName(e.Component),
		"solar.opendefense.cloud/digest":    slug(hex, maxNameLength),
		"solar.opendefense.cloud/layer":     string(e.Layer),
		"solar.opendefense.cloud/registry":  registry,
	}
}

func objectName(prefix, infix, identity string) string {
	hash := sha256.Sum256([]byte(identity))
	suffix := fmt.Sprintf("%s-%x", infix, hash[:4])
	return slug(prefix, maxNameLength-len(suffix)) + suffix
}

func slug(text string, limit int) string {
	text = strings.Trim(separatorPattern.ReplaceAllString(strings.ToLower(text), "-"), "-")
	return strings.TrimRight(text[:min(len(text), limit)], "-")
}
