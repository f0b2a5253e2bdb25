package bill

import (
	"regexp"
	"strings"
)

var (
	uidPattern  = regexp.MustCompile(`^(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)
	namePattern = regexp.MustCompile(`^([a-z0-9-]+)/([a-z0-9.-]+)$`)
)

// A Reference names a Subscription by UID, or by Namespace and Name.
type Reference struct {
	UID, Namespace, Name string
}

// ParseReference parses a uid or NAMESPACE/NAME, or returns an *InputError.
func ParseReference(text string) (Reference, error) {
	trimmed := strings.TrimSpace(text)
	if uidPattern.MatchString(trimmed) {
		return Reference{UID: strings.ToLower(trimmed)}, nil
	}
	if parts := namePattern.FindStringSubmatch(trimmed); parts != nil {
		return Reference{Namespace: parts[1], Name: parts[2]}, nil
	}
	return Reference{}, Invalidf("invalid Subscription %q: use its uid or NAMESPACE/NAME, such as acme/acme-platform", text)
}
