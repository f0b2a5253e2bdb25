package contract

import (
	"cmp"
	"maps"
	"strings"
	"time"
	"unique"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// Parties are the Subscriptions as contracts see them. The zero value has none.
type Parties struct {
	byUID  map[string]*party
	labels map[string][]datedLabels // By party.namespace, oldest first.
}

type party struct {
	namespace     string // NAME/UID, the form that a Record stores.
	offering      string // NAMESPACE/NAME.
	offeringUID   string
	activatedAt   time.Time
	deactivatedAt time.Time
	deletedAt     time.Time
	labels        []datedLabels // Of its namespace, oldest first.
	versions      []datedID     // Oldest first.
}

type datedID struct {
	from time.Time
	id   int64
}

type datedLabels struct {
	from   time.Time
	labels map[string]string
}

// A PartyVersion is one recorded version of a Subscription.
type PartyVersion struct {
	ID                      int64
	UID                     string
	Namespace, NamespaceUID string
	Offering, OfferingUID   string // The name is NAMESPACE/NAME. The uid is empty if it is unknown.
	ValidFrom               time.Time
	ActivatedAt             time.Time
	DeactivatedAt           time.Time
	DeletedAt               time.Time

	// Labels are those of the namespace. They are empty if a collector recorded the version,
	// because it cannot read namespaces, or if the namespace was deleted.
	Labels map[string]string
}

// Add records a version. Versions must be added oldest first.
func (ps *Parties) Add(v PartyVersion) {
	if ps.byUID == nil {
		ps.byUID = map[string]*party{}
		ps.labels = map[string][]datedLabels{}
	}
	p := ps.byUID[v.UID]
	if p == nil {
		p = &party{namespace: intern(v.Namespace + "/" + v.NamespaceUID)}
		ps.byUID[v.UID] = p
	}
	p.offering = intern(v.Offering)
	p.offeringUID = intern(cmp.Or(v.OfferingUID, p.offeringUID))
	p.activatedAt = v.ActivatedAt
	p.deactivatedAt = v.DeactivatedAt
	p.deletedAt = v.DeletedAt
	p.versions = append(p.versions, datedID{from: v.ValidFrom, id: v.ID})
	if len(v.Labels) > 0 {
		dated := datedLabels{from: v.ValidFrom, labels: v.Labels}
		p.labels = appendChanged(p.labels, dated)
		ps.labels[p.namespace] = appendChanged(ps.labels[p.namespace], dated)
	}
}

func appendChanged(all []datedLabels, next datedLabels) []datedLabels {
	if len(all) > 0 && maps.Equal(all[len(all)-1].labels, next.labels) {
		return all
	}
	return append(all, next)
}

// labelsBefore returns the last labels that were recorded before a time, or nil.
func labelsBefore(all []datedLabels, end time.Time) (labels map[string]string) {
	for _, l := range all {
		if l.from.Before(end) {
			labels = l.labels
		}
	}
	return labels
}

func (p *party) namespaceName() string {
	name, _, _ := strings.Cut(p.namespace, "/")
	return name
}

// intern returns a copy of s that equal strings share.
func intern(s string) string { return unique.Make(s).Value() }

// Neighbors returns the Subscriptions in the namespaces of those in uids, with which they may
// share monthly terms. Nil, which selects all, stays nil.
func (ps *Parties) Neighbors(uids []string) []string {
	if uids == nil {
		return nil
	}
	namespaces := map[string]bool{}
	for _, uid := range uids {
		if p := ps.byUID[uid]; p != nil {
			namespaces[p.namespace] = true
		}
	}
	all := []string{}
	for uid, p := range ps.byUID {
		if namespaces[p.namespace] {
			all = append(all, uid)
		}
	}
	return all
}

// candidate returns what decides the account of a Subscription in a month.
func (ps *Parties) candidate(p *party, month bill.Month) Candidate {
	ofNamespace := ps.labels[p.namespace]
	c := Candidate{InMonth: labelsBefore(p.labels, month.End()), AtEnd: labelsBefore(ofNamespace, month.End()), DeactivatedAt: p.deactivatedAt}
	if len(ofNamespace) > 0 {
		c.Latest = ofNamespace[len(ofNamespace)-1].labels
	}
	return c
}

// A RunningParty is a Subscription that is activated and has not ended.
type RunningParty struct {
	Offering, OfferingUID string // As in a PartyVersion.
	ActivatedAt           time.Time
}

// Running returns the Subscription with a uid, and false unless it is running.
func (ps *Parties) Running(uid string) (RunningParty, bool) {
	p := ps.byUID[uid]
	if p == nil || p.activatedAt.IsZero() || !p.deactivatedAt.IsZero() || !p.deletedAt.IsZero() {
		return RunningParty{}, false
	}
	return RunningParty{Offering: p.offering, OfferingUID: p.offeringUID, ActivatedAt: p.activatedAt}, true
}

// Len returns the number of Subscriptions.
func (ps *Parties) Len() int { return len(ps.byUID) }
