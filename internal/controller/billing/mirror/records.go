package mirror

import (
	"hash/maphash"
	"slices"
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
	byUID     map[string]record
	byName    uidIndex[ref.Key]
	providers uidIndex[provision]
}

type record struct {
	Recorded

	key, offering, parent ref.Key
}

// A provision is the index key for the Subscriptions to one Offering under one root
// Subscription.
type provision struct {
	root     string
	offering ref.Key
}

func newRecords() records {
	return records{byUID: map[string]record{}, byName: uidIndex[ref.Key]{}, providers: uidIndex[provision]{}}
}

func (r records) put(uid string, next record) {
	r.remove(uid)
	for _, repeated := range []*string{&next.OfferingUID, &next.Set, &next.key.Namespace, &next.offering.Namespace, &next.offering.Name, &next.parent.Namespace} {
		*repeated = unique.Make(*repeated).Value()
	}
	if next.Root == uid {
		next.Root = uid // Frees the copy.
	}
	r.byUID[uid] = next
	if next.Open() {
		r.byName.add(next.key, uid)
		r.providers.add(provision{next.Root, next.offering}, uid)
	}
}

func (r records) remove(uid string) {
	if old, ok := r.byUID[uid]; ok {
		r.byName.remove(old.key, uid)
		r.providers.remove(provision{old.Root, old.offering}, uid)
		delete(r.byUID, uid)
	}
}

func (r record) member(uid string) family.Member {
	return family.Member{UID: uid, Key: r.key, Parent: r.parent, Root: r.Root, Offering: r.offering, Active: r.Open()}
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
	return err == nil && hash == r.Hash && digestLabels(s.Labels) == r.LabelsDigest && (r.HasNamespaceUID || s.NamespaceUID == ""), err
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

// A uidIndex holds sorted uids per key. Most keys have one, for which a set would take
// 256 bytes.
type uidIndex[K comparable] map[K][]string

func (x uidIndex[K]) add(key K, uid string) {
	if at, found := slices.BinarySearch(x[key], uid); !found {
		x[key] = slices.Insert(x[key], at, uid)
	}
}

func (x uidIndex[K]) remove(key K, uid string) {
	if at, found := slices.BinarySearch(x[key], uid); found {
		x[key] = slices.Delete(x[key], at, at+1)
	}
	if len(x[key]) == 0 {
		delete(x, key)
	}
}
