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

var validKey = regexp.MustCompile(`^(subscription|cluster|namespace|tenant|account|offering|meter|class|day|month|workload|usage-namespace|(namespace-)?label:[A-Za-z0-9][\w./-]*)$`)

// ParseKeys parses a comma-separated list. It returns an *InputError for an empty,
// unknown or repeated key.
func ParseKeys(text string) ([]Key, error) {
	var keys []Key
	for name := range strings.SplitSeq(text, ",") {
		trimmed := strings.TrimSpace(name)
		kind, _, _ := strings.Cut(trimmed, ":") // Only a label's name is case-sensitive.
		key := Key(strings.ToLower(kind) + trimmed[len(kind):])
		if !validKey.MatchString(string(key)) {
			return nil, Invalidf("invalid key %q: use subscription, cluster, namespace, tenant, account, offering, meter, class, day, month, "+
				"workload, usage-namespace, label:NAME or namespace-label:NAME, such as tenant,label:cost-center", name)
		}
		if slices.Contains(keys, key) {
			return nil, Invalidf("key %q is repeated: name each key once, such as tenant,meter", key)
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// BySource reports whether the keys need each entry's meter or class.
func BySource(keys []Key) bool {
	return slices.Contains(keys, ByMeter) || slices.Contains(keys, ByClass)
}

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

// A Version holds the properties of one stored version of a Subscription.
type Version struct {
	UID, Namespace, Name    string
	Cluster, Tenant         string
	Offering                string // NAMESPACE/NAME.
	Labels, NamespaceLabels map[string]string

	// These name the BillingAccount, if it is needed. The Version of a shortfall or a prepaid
	// credit has only them and Cluster.
	Account, AccountUID string
}

// Cohort returns a text that is equal for the versions that the keys do not tell apart.
func (v *Version) Cohort(keys []Key) string {
	var values strings.Builder
	for _, key := range keys {
		if key != ByDay && key != ByMonth {
			values.WriteString(Entry{Version: v}.Value(key))
			values.WriteByte(0) // PostgreSQL stores no NUL.
		}
	}
	return values.String()
}

// An Entry is a charge, an adjustment, or a sum of those that agree in every key.
type Entry struct {
	Version  *Version
	Meter    string    // The source: the meter with its class, as in [meter.Name.WithClass].
	Time     time.Time // Any instant of the entry's day. Only ByDay and ByMonth read it.
	Currency string
	Amount   Micros

	// Estimated is true for an amount that is not booked until its month is closed.
	Estimated bool

	// Kind is set if the entry follows from a contract, AccountUID if that is a
	// BillingAccount's, and TermID for a discount or a prepaid credit.
	Kind, AccountUID, TermID string

	Concerns Month // The month of an adjustment or an estimate.
	Idle     bool  // It is a booked share of idle cost.

	Origin Origin // Set if the keys need it; see [ByOrigin].
}

// AccountLabel stands for the Subscription, and for each of its properties, in an amount of a
// BillingAccount as a whole. No name or label value has this form.
func AccountLabel(account string) string { return "(account " + account + ")" }

// wholeAccount reports whether the Version is that of a shortfall or a prepaid credit.
func (v *Version) wholeAccount() bool { return v != nil && v.UID == "" && v.Account != "" }

// Value returns the entry's value for a key, or "" if it has none.
func (e Entry) Value(key Key) string {
	if value, ok := e.Origin.value(key); ok {
		return value
	}
	if e.Version.wholeAccount() && !slices.Contains([]Key{ByCluster, ByAccount, ByMeter, ByClass, ByDay, ByMonth}, key) {
		return AccountLabel(e.Version.Account)
	}
	switch key { //nolint:exhaustive // The label prefixes follow.
	case BySubscription:
		return e.Version.UID
	case ByCluster:
		return e.Version.Cluster
	case ByNamespace:
		return e.Version.Namespace
	case ByTenant:
		return e.Version.Tenant
	case ByAccount:
		return e.Version.Account
	case ByOffering:
		return e.Version.Offering
	case ByMeter:
		return string(meter.Name(e.Meter).Meter())
	case ByClass:
		return meter.Name(e.Meter).Class()
	case ByDay:
		return e.Time.UTC().Format(time.DateOnly)
	case ByMonth:
		return e.Time.UTC().Format(monthLayout)
	}
	if name, ok := strings.CutPrefix(string(key), string(ByLabel)); ok {
		return e.Version.Labels[name]
	}
	return e.Version.NamespaceLabels[strings.TrimPrefix(string(key), string(ByNamespaceLabel))]
}
