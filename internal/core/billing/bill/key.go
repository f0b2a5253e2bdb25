package bill

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A Key is a property by which amounts are grouped.
type Key string

// The keys. The two label keys are prefixes of a label's name.
const (
	BySubscription   Key = "subscription"
	ByCluster        Key = "cluster"
	ByNamespace      Key = "namespace"
	ByTenant         Key = "tenant"
	ByAccount        Key = "account"
	ByOffering       Key = "offering"
	ByMeter          Key = "meter"
	ByClass          Key = "class"
	ByDay            Key = "day"
	ByMonth          Key = "month"
	ByWorkload       Key = "workload"
	ByUsageNamespace Key = "usage-namespace"
	ByLabel          Key = "label:"
	ByNamespaceLabel Key = "namespace-label:"
)

// A part is the part of an Entry that a key reads.
type part int

const (
	versionPart part = iota + 1
	sourcePart
	timePart
	originPart
)

// A keyDefinition has all that parsing, grouping and the command line know about a Key.
type keyDefinition struct {
	key  Key
	part part

	// ofAccounts means that an amount of a whole account has the property of its Version.
	// Otherwise the value is its [AccountLabel].
	ofAccounts bool

	// value returns the entry's value. label is the name after the prefix of a label key.
	value func(e Entry, label string) string
}

// keyDefinitions are in the order of help texts and completions.
var keyDefinitions = []keyDefinition{
	{key: BySubscription, part: versionPart, value: func(e Entry, _ string) string { return e.Version.UID }},
	{key: ByCluster, part: versionPart, ofAccounts: true, value: func(e Entry, _ string) string { return e.Version.Cluster }},
	{key: ByNamespace, part: versionPart, value: func(e Entry, _ string) string { return e.Version.Namespace }},
	{key: ByTenant, part: versionPart, value: func(e Entry, _ string) string { return e.Version.Tenant }},
	{key: ByAccount, part: versionPart, ofAccounts: true, value: func(e Entry, _ string) string { return e.Version.Account }},
	{key: ByOffering, part: versionPart, value: func(e Entry, _ string) string { return e.Version.Offering }},
	{key: ByMeter, part: sourcePart, value: func(e Entry, _ string) string { return string(meter.Name(e.Meter).Meter()) }},
	{key: ByClass, part: sourcePart, value: func(e Entry, _ string) string { return meter.Name(e.Meter).Class() }},
	{key: ByDay, part: timePart, value: func(e Entry, _ string) string { return e.Time.UTC().Format(time.DateOnly) }},
	{key: ByMonth, part: timePart, value: func(e Entry, _ string) string { return MonthOf(e.Time).String() }},
	{key: ByWorkload, part: originPart, value: func(e Entry, _ string) string { return e.Origin.Workload }},
	{key: ByUsageNamespace, part: originPart, value: func(e Entry, _ string) string { return e.Origin.Namespace }},
	{key: ByLabel, part: versionPart, value: func(e Entry, label string) string { return e.Version.Labels[label] }},
	{key: ByNamespaceLabel, part: versionPart, value: func(e Entry, label string) string { return e.Version.NamespaceLabels[label] }},
}

// A resolvedKey is a Key with its definition, which is empty if the key is unknown.
type resolvedKey struct {
	keyDefinition

	label string
}

func (k Key) resolve() resolvedKey {
	prefix := k
	if i := strings.IndexByte(string(k), ':'); i >= 0 {
		prefix = k[:i+1]
	}
	for i := range keyDefinitions {
		if keyDefinitions[i].key == prefix {
			return resolvedKey{keyDefinition: keyDefinitions[i], label: string(k[len(prefix):])}
		}
	}
	return resolvedKey{}
}

func (k *resolvedKey) valueOf(e Entry) string {
	if k.value == nil {
		return ""
	}
	if k.part == versionPart && !k.ofAccounts && e.Version.wholeAccount() {
		return AccountLabel(e.Version.Account)
	}
	return k.value(e, k.label)
}

// Keys returns all keys, with only the prefixes of the label keys.
func Keys() []Key {
	keys := make([]Key, len(keyDefinitions))
	for i := range keyDefinitions {
		keys[i] = keyDefinitions[i].key
	}
	return keys
}

// Usage returns one of [Keys] as a help text shows it, such as label:NAME.
func (k Key) Usage() string {
	if k.isPrefix() {
		return string(k) + "NAME"
	}
	return string(k)
}

func (k Key) isPrefix() bool { return strings.HasSuffix(string(k), ":") }

var labelName = regexp.MustCompile(`^[A-Za-z0-9][\w./-]*$`)

func (k Key) valid() bool {
	r := k.resolve()
	if r.key.isPrefix() {
		return labelName.MatchString(r.label)
	}
	return r.key != ""
}

func invalidKey(name string) error {
	usages := make([]string, len(keyDefinitions))
	for i := range keyDefinitions {
		usages[i] = keyDefinitions[i].key.Usage()
	}
	last := len(usages) - 1
	return Invalidf("invalid key %q: use %s or %s, such as tenant,label:cost-center", name, strings.Join(usages[:last], ", "), usages[last])
}

// ParseKeys parses a comma-separated list. It returns an *InputError for an empty,
// unknown or repeated key.
func ParseKeys(text string) ([]Key, error) {
	var keys []Key
	for name := range strings.SplitSeq(text, ",") {
		trimmed := strings.TrimSpace(name)
		kind, _, _ := strings.Cut(trimmed, ":") // Only a label's name is case-sensitive.
		key := Key(strings.ToLower(kind) + trimmed[len(kind):])
		if !key.valid() {
			return nil, invalidKey(name)
		}
		if slices.Contains(keys, key) {
			return nil, Invalidf("key %q is repeated: name each key once, such as tenant,meter", key)
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// OfOrigin reports whether the key's value is a part of the [Origin].
func (k Key) OfOrigin() bool { return k.resolve().part == originPart }

// SplitsSubscriptions reports whether the key's value can differ between the entries of two
// Subscriptions that have the same cluster, source and time.
func (k Key) SplitsSubscriptions() bool {
	part := k.resolve().part
	return k != ByCluster && (part == versionPart || part == originPart)
}

// BySource reports whether the keys need each entry's meter or class.
func BySource(keys []Key) bool {
	return slices.ContainsFunc(keys, func(k Key) bool { return k.resolve().part == sourcePart })
}

// ByOrigin reports whether the keys need each entry's [Origin].
func ByOrigin(keys []Key) bool { return slices.ContainsFunc(keys, Key.OfOrigin) }

// LabelNames returns the label names of the keys with the given prefix, ByLabel or
// ByNamespaceLabel.
func LabelNames(keys []Key, prefix Key) []string {
	var names []string
	for _, key := range keys {
		if name, ok := strings.CutPrefix(string(key), string(prefix)); ok {
			names = append(names, name)
		}
	}
	return names
}
