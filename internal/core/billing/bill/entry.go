package bill

import (
	"cmp"
	"strings"
	"time"
)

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
		if k := key.resolve(); k.part == versionPart {
			values.WriteString(k.valueOf(Entry{Version: v}))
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

	Kind Kind // Empty for a charge.

	// AccountUID is set if the entry follows from a BillingAccount, and TermID for a discount
	// or a prepaid credit.
	AccountUID, TermID string

	Concerns Month // The month of an adjustment or an estimate.

	Origin Origin // Set if the keys need it; see [ByOrigin].
}

// AccountLabel stands for the Subscription, and for each of its properties, in an amount of a
// BillingAccount as a whole. No name or label value has this form.
func AccountLabel(account string) string { return "(account " + account + ")" }

// wholeAccount reports whether the Version is that of a shortfall or a prepaid credit.
func (v *Version) wholeAccount() bool { return v != nil && v.UID == "" && v.Account != "" }

// Value returns the entry's value for a key, or "" if it has none.
func (e Entry) Value(key Key) string {
	k := key.resolve()
	return k.valueOf(e)
}

// Definition returns the definition of the entry's kind.
func (e Entry) Definition() *KindDefinition { return cmp.Or(e.Kind, KindCharge).Definition() }
