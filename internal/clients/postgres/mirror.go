package postgres

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"time"
)

// An Object holds the fields common to all objects in the mirror.
type Object struct {
	Namespace  string
	Name       string
	UID        string
	Generation int64

	// Spec is JSON. Key order and whitespace do not affect the content hash.
	Spec json.RawMessage

	Labels      map[string]string
	Annotations map[string]string
}

// An Offering is one version of an Offering.
type Offering struct {
	Object

	// ResolvedPricing is the published price as JSON; nil while unresolved.
	ResolvedPricing json.RawMessage
}

// A Subscription is one version of a Subscription. Empty strings and zero
// times mean absent.
type Subscription struct {
	Object

	OfferingNamespace string
	OfferingName      string
	OfferingUID       string // The Offering whose terms apply, even if its name is reused.
	ParentNamespace   string
	ParentName        string
	ParentUID         string
	CompatibilityRoot string
	ActivatedAt       time.Time
	DeactivatedAt     time.Time
	NamespaceLabels   map[string]string

	// NamespaceUID is stored once per uid, not per version. ObjectUID differs from UID
	// after a restore from backup, and then gets a row of its own.
	NamespaceUID string
	ObjectUID    string
}

// Hash returns the content hash of the spec and resolved pricing. Other status
// fields, labels and annotations do not create a version. A version keeps the
// labels and annotations that the object had when the version was written.
func (o Offering) Hash() (string, error) {
	sum, err := hash(struct {
		Spec            json.RawMessage `json:"spec"`
		ResolvedPricing json.RawMessage `json:"resolvedPricing,omitempty"`
	}{o.Spec, o.ResolvedPricing})
	if err != nil {
		return "", fmt.Errorf("cannot hash offering \"%s/%s\": %w", o.Namespace, o.Name, err)
	}
	return sum, nil
}

// Hash returns the content hash of the spec, resolved references, active period and
// namespace labels. A change to any of them creates a version. So does a change to
// the Subscription's own labels, which are left out to keep stored hashes valid.
func (s Subscription) Hash() (string, error) {
	sum, err := hash(struct {
		Spec              json.RawMessage   `json:"spec"`
		OfferingUID       string            `json:"offeringUID,omitempty"`
		ParentUID         string            `json:"parentUID,omitempty"`
		CompatibilityRoot string            `json:"compatibilityRoot,omitempty"`
		ActivatedAt       *time.Time        `json:"activatedAt,omitempty"`
		DeactivatedAt     *time.Time        `json:"deactivatedAt,omitempty"`
		NamespaceLabels   map[string]string `json:"namespaceLabels,omitempty"`
	}{
		s.Spec, s.OfferingUID, s.ParentUID, s.CompatibilityRoot,
		apiTime(s.ActivatedAt), apiTime(s.DeactivatedAt), s.NamespaceLabels,
	})
	if err != nil {
		return "", fmt.Errorf("cannot hash subscription \"%s/%s\": %w", s.Namespace, s.Name, err)
	}
	return sum, nil
}

// hash returns the SHA-256 of a value's canonical JSON. The controller and the
// charge run encode objects differently and must get the same hash.
func hash(value any) (string, error) {
	text, err := json.Marshal(value)
	if err != nil {
		return "", err
	}
	text, err = canonical(text)
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:]), nil
}

// canonical sorts keys and removes whitespace and null members. Numbers are
// preserved exactly.
func canonical(text []byte) ([]byte, error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return nil, err
	}
	return json.Marshal(withoutNulls(value))
}

func withoutNulls(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for key, member := range v {
			if member == nil {
				delete(v, key)
				continue
			}
			v[key] = withoutNulls(member)
		}
	case []any:
		for i := range v {
			v[i] = withoutNulls(v[i])
		}
	}
	return value
}

// replaceNULsInJSON applies ReplaceNULs to every string. The API server accepts NUL,
// for example in annotations, and one such object would fail a whole statement.
func replaceNULsInJSON(text []byte) ([]byte, error) {
	if !bytes.Contains(text, []byte(`\u0000`)) {
		return text, nil
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return nil, err
	}
	return json.Marshal(withoutNULs(value))
}

// ReplaceNULs returns text as the mirror stores it: NUL, which PostgreSQL rejects,
// becomes U+FFFD.
func ReplaceNULs(text string) string { return strings.ReplaceAll(text, "\x00", "\uFFFD") }

func withoutNULs(value any) any {
	switch v := value.(type) {
	case string:
		return ReplaceNULs(v)
	case map[string]any:
		clean := make(map[string]any, len(v))
		for key, member := range v {
			clean[ReplaceNULs(key)] = withoutNULs(member)
		}
		return clean
	case []any:
		for i := range v {
			v[i] = withoutNULs(v[i])
		}
	}
	return value
}

// apiTime truncates t to whole seconds in UTC, as the Kubernetes API does. It
// returns nil for the zero time.
func apiTime(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	t = t.UTC().Truncate(time.Second)
	return &t
}

func nullIfEmpty(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}
