package artifact

import (
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"strings"
)

const (
	// Interval is the time between Flux's corrections of drift.
	Interval = "10m"
	// KustomizationFile lists the files of an artifact that Flux applies.
	KustomizationFile = "kustomization.yaml"

	// maxName is Helm's limit for the name of a release.
	maxName    = 53
	hashLength = 8
)

var separatorPattern = regexp.MustCompile(`[^a-z0-9]+`)

// Access says how a cluster reaches a registry. The Secrets are on that cluster.
type Access struct {
	Insecure   bool   `json:"insecure,omitempty"` // Plain HTTP.
	PullSecret string `json:"pullSecret,omitempty"`
	CertSecret string `json:"certSecret,omitempty"`
	// Provider is the cloud whose identity Flux uses, or empty.
	Provider string `json:"provider,omitempty"`
}

// Source returns a Flux OCIRepository. It adds the access settings to spec.
func (a Access) Source(metadata, spec Object) Object {
	if a.Insecure {
		spec["insecure"] = true
	}
	if a.PullSecret != "" {
		spec["secretRef"] = Object{"name": a.PullSecret}
	}
	if a.CertSecret != "" {
		spec["certSecretRef"] = Object{"name": a.CertSecret}
	}
	if a.Provider != "" {
		spec["provider"] = a.Provider
	}
	return Object{"apiVersion": "source.toolkit.fluxcd.io/v1", "kind": "OCIRepository", "metadata": metadata, "spec": spec}
}

// Kustomization returns the content of a KustomizationFile that lists the files.
func (f Files) Kustomization() Object {
	resources := make([]any, 0, len(f))
	for _, name := range f.Names() {
		resources = append(resources, name)
	}
	return Object{"apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization", "resources": resources}
}

// Name returns an object name of at most 53 characters for any text. A hash keeps
// similar texts apart.
func Name(text string) string {
	return strings.TrimPrefix(Slug(text, maxName-hashLength-1)+"-"+Hash(text)[:hashLength], "-")
}

// Slug reduces text to at most limit characters that are valid in an object name.
func Slug(text string, limit int) string {
	text = strings.Trim(separatorPattern.ReplaceAllString(strings.ToLower(text), "-"), "-")
	return strings.TrimRight(text[:min(len(text), limit)], "-")
}

// Hash returns the SHA-256 of the lines, joined by line breaks, in hexadecimal.
func Hash(lines ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	return hex.EncodeToString(sum[:])
}

// ShortDigest returns the first 8 hexadecimal digits of an OCI digest.
func ShortDigest(digest string) string {
	_, digits, _ := strings.Cut(digest, ":")
	return digits[:min(len(digits), hashLength)]
}
