package contract

import (
	"cmp"
	"time"
	"unique"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// Parties are the Subscriptions as contracts see them. The zero value has none.
type Parties struct {
	byUID        map[string]*party
	latestLabels map[string]map[string]string // By party.namespace.
}

type party struct {
	namespace     string // NAME/UID, the form that a Record stores.
	offering      string // NAMESPACE/NAME.
	offeringUID   string
	deactivatedAt time.Time
	labels        []datedLabels // Of its namespace, oldest first.
}

type datedLabels struct {
	from   time.Time
	labels map[string]string
}

// A PartyVersion is one recorded version of a Subscription.
type PartyVersion struct {
	UID                     string
	Namespace, NamespaceUID string
	Offering, OfferingUID   string // The name is NAMESPACE/NAME. The uid is empty if it is unknown.
	ValidFrom               time.Time
	DeactivatedAt           time.Time

	// Labels are those of the namespace. They are empty if a collector recorded the version,
	// because it cannot read namespaces, or if the namespace was deleted.
	Labels map[string]string
}

// Add records a version. Versions must be added oldest first.
func (ps *Parties) Add(v PartyVersion) {
	if ps.byUID == nil {
		ps.byUID = map[string]*party{}
		ps.latestLabels = map[string]map[string]string{}
	}
	p := ps.byUID[v.UID]
	if p == nil {
		p = &party{namespace: intern(v.Namespace + "/" + v.NamespaceUID)}
		ps.byUID[v.UID] = p
	}
	p.offering = intern(v.Offering)
	p.offeringUID = intern(cmp.Or(v.OfferingUID, p.offeringUID))
	p.deactivatedAt = v.DeactivatedAt
	if len(v.Labels) > 0 {
		p.labels = append(p.labels, datedLabels{from: v.ValidFrom, labels: v.Labels})
		ps.latestLabels[p.namespace] = v.Labels
	}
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
	c := Candidate{Latest: ps.latestLabels[p.namespace], DeactivatedAt: p.deactivatedAt}
	end := month.End()
	for _, l := range p.labels {
		if l.from.Before(end) {
			c.InMonth = l.labels
		}
	}
	return c
}

// Len returns the number of Subscriptions.
func (ps *Parties) Len() int { return len(ps.byUID) }
