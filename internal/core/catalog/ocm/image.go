package ocm

import (
	"errors"
	"regexp"
	"strings"

	"github.com/opencontainers/go-digest"
)

var (
	hostPattern  = regexp.MustCompile(`^([a-zA-Z0-9][-.a-zA-Z0-9]*|\[[0-9a-fA-F:]+\])(:\d+)?$`)
	imagePattern = regexp.MustCompile(`^([a-z0-9]+(?:(?:[._/]|__|-+)[a-z0-9]+)*)(?::(\w[-.+\w]{0,127}))?(?:@(.+))?$`)
)

// Image locates an OCI artifact. Tag and Digest can be empty.
type Image struct {
	Host, Repository, Tag, Digest string
}

// ParseImage parses [scheme://][host/]repository[:tag][@digest]. Without a host it
// assumes Docker Hub, as container runtimes do. The error does not quote the
// reference, which could contain a password.
func ParseImage(reference string) (Image, error) {
	_, rest, hasScheme := strings.Cut(reference, "://")
	if hasScheme {
		reference = rest
	}
	host, rest, hasPath := strings.Cut(reference, "/")
	switch {
	case hasScheme:
	case !hasPath:
		host = "docker.io"
		rest = "library/" + reference
	case !strings.ContainsAny(host, ".:") && host != "localhost":
		host = "docker.io"
		rest = reference
	}
	// OCM also writes host//repository.
	match := imagePattern.FindStringSubmatch(strings.TrimPrefix(rest, "/"))
	if match == nil || !hostPattern.MatchString(host) || match[3] != "" && !IsDigest(match[3]) {
		return Image{}, errors.New("an image reference must have the form host/repository[:tag][@digest]")
	}
	return Image{Host: host, Repository: match[1], Tag: match[2], Digest: match[3]}, nil
}

// IsDigest reports whether text is an OCI digest, such as sha256:<64 hex digits>.
func IsDigest(text string) bool { return digest.Digest(text).Validate() == nil }
