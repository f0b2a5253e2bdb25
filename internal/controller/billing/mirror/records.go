package mirror

import (
	"cmp"
	"hash/maphash"
	"strings"
	"unique"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// records caches the newest database row of each Subscription, by the uid that it
// had before any restore from backup. Open records (activated, not deactivated) are
// also indexed, so that restored objects can be matched without a query.
type records struct {
	byUID     map[string]*record
	byName    *index[ref.Key]
	providers *index[provision]
}

// A record is read-only once it is cached.
type record struct {
	Recorded

	uid                   string
	key, offering, parent ref.Key
}

// A provision is the index key for the Subscriptions to one Offering under one root
// Subscription.
type provision struct {
	root     string
	offering ref.Key
}

func newRecords() records {
	return records{
		byUID:  map[string]*record{},
		byName: &index[ref.Key]{key: func(r *record) ref.Key { return r.key }, compare: ref.Compare},
		providers: &index[provision]{
			key: func(r *record) provision { return provision{r.Root, r.offering} },
			compare: func(a, b provision) int {
				return cmp.Or(strings.Compare(a.root, b.root), ref.Compare(a.offering, b.offering))
			},
		},
	}
}

// get returns the zero value if there is no record.
func (r records) get(uid string) (Recorded, bool) {
	if found := r.byUID[uid]; found != nil {
		return found.Recorded, true
	}
	return Recorded{}, false
}

func (r records) activated(uid string) bool {
	found, _ := r.get(uid)
	return found.ActivatedAt != nil
}

func (r records) put(uid string, next record) {
	r.remove(uid)
	for _, repeated := range []*string{&next.OfferingUID, &next.Set, &next.key.Namespace, &next.offering.Namespace, &next.offering.Name, &next.parent.Namespace} {
		*repeated = unique.Make(*repeated).Value()
	}
	if next.Root == uid {
		next.Root = uid // Share one string, so that the equal copy can be freed.
	}
	next.uid = uid
	r.byUID[uid] = &next
	if next.Open() {
		r.byName.add(&next)
		r.providers.add(&next)
	}
}

func (r records) remove(uid string) {
	if old, ok := r.byUID[uid]; ok {
		r.byName.remove(old)
		r.providers.remove(old)
		delete(r.byUID, uid)
	}
}

func (r *record) member() family.Member {
	return family.Member{UID: r.uid, Key: r.key, Parent: r.parent, Root: r.Root, Offering: r.offering, Active: r.Open()}
}

// loadedRecord converts a row that was read from the database.
func loadedRecord(s postgres.LatestSubscription) record {
	return record{
		Recorded: Recorded{
			ID: s.ID, Hash: s.ContentHash, OfferingUID: s.OfferingUID, ParentUID: s.ParentUID, Root: s.CompatibilityRoot,
			ActivatedAt: s.ActivatedAt, DeactivatedAt: s.DeactivatedAt,
			Set: s.Labels[v1alpha1.LabelSubscriptionSet], LabelsDigest: digestLabels(s.Labels), HasNamespaceUID: s.HasNamespaceUID,
		},
		key:      ref.Key{Namespace: s.Namespace, Name: s.Name},
		offering: ref.Key{Namespace: s.OfferingNamespace, Name: s.OfferingName},
		parent:   ref.Key{Namespace: s.ParentNamespace, Name: s.ParentName},
	}
}

// storedRecord converts a version that was just written.
func storedRecord(s postgres.Subscription, v postgres.Version) record {
	return record{
		Recorded: Recorded{
			ID: v.ID, Hash: v.ContentHash, OfferingUID: s.OfferingUID, ParentUID: s.ParentUID, Root: s.CompatibilityRoot,
			ActivatedAt: v.ActivatedAt, DeactivatedAt: v.DeactivatedAt,
			Set: s.Labels[v1alpha1.LabelSubscriptionSet], LabelsDigest: digestLabels(s.Labels), HasNamespaceUID: s.NamespaceUID != "",
		},
		key:      ref.Key{Namespace: s.Namespace, Name: s.Name},
		offering: ref.Key{Namespace: s.OfferingNamespace, Name: s.OfferingName},
		parent:   ref.Key{Namespace: s.ParentNamespace, Name: s.ParentName},
	}
}

// Matches reports whether storing s would change nothing in the database.
func (r Recorded) Matches(s postgres.Subscription) (bool, error) {
	hash, err := s.Hash()
	if err != nil {
		return false, err
	}
	return hash == r.Hash && digestLabels(s.Labels) == r.LabelsDigest && (r.HasNamespaceUID || s.NamespaceUID == ""), nil
}

var labelsSeed = maphash.MakeSeed()

// digestLabels returns a hash that is valid within this process, and zero for no
// labels. Caching the labels themselves would cost a map per Subscription.
func digestLabels(labels map[string]string) uint64 {
	var digest uint64
	for key, value := range labels {
		digest ^= maphash.String(labelsSeed, key+"="+value)
	}
	return digest
}
