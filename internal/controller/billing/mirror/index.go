package mirror

import (
	"hash/maphash"
	"slices"
	"sort"
	"strings"
)

var indexSeed = maphash.MakeSeed()

// An index finds records by a key that they contain. Most keys have one record, for which a
// map would take 100 bytes. This takes about 10.
type index[K comparable] struct {
	key     func(*record) K
	compare func(a, b K) int
	buckets [1024][]*record // By the hash of the key. Sorted by key and uid.
}

func (x *index[K]) bucket(key K) *[]*record {
	return &x.buckets[maphash.Comparable(indexSeed, key)%uint64(len(x.buckets))]
}

// get returns the records with a key, sorted by uid. The result is valid until the next change.
func (x *index[K]) get(key K) []*record {
	all := *x.bucket(key)
	from := sort.Search(len(all), func(i int) bool { return x.compare(x.key(all[i]), key) >= 0 })
	all = all[from:]
	return all[:sort.Search(len(all), func(i int) bool { return x.key(all[i]) != key })]
}

func (x *index[K]) order(a, b *record) int {
	if order := x.compare(x.key(a), x.key(b)); order != 0 {
		return order
	}
	return strings.Compare(a.uid, b.uid)
}

// add inserts a record whose uid is not in the index.
func (x *index[K]) add(r *record) {
	bucket := x.bucket(x.key(r))
	at, _ := slices.BinarySearchFunc(*bucket, r, x.order)
	*bucket = slices.Insert(*bucket, at, r)
}

func (x *index[K]) remove(r *record) {
	bucket := x.bucket(x.key(r))
	if at, found := slices.BinarySearchFunc(*bucket, r, x.order); found {
		*bucket = slices.Delete(*bucket, at, at+1)
	}
}
