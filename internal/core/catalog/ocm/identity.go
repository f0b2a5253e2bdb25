package ocm

import (
	"crypto/sha256"
	"fmt"
	"maps"
)

// Element is a Resource or a Reference.
type Element interface {
	identity() identity
}

type identity struct {
	name, version string
	extra         map[string]string
}

func (r Resource) identity() identity  { return identity{r.Name, r.Version, r.ExtraIdentity} }
func (r Reference) identity() identity { return identity{r.Name, r.Version, r.ExtraIdentity} }

func (id identity) hash(withVersion bool) [sha256.Size]byte {
	fields := map[string]string{}
	maps.Copy(fields, id.extra)
	fields["name"] = id.name
	if withVersion {
		fields["version"] = id.version
	}
	text, _ := marshal(fields) // A map of strings always encodes.
	return sha256.Sum256(text)
}

// Keys returns a key for each element: its name if that is unique, or else the name
// and a hash of its identity. OCM identifies an element by name and extraIdentity,
// and also by version where those are equal. Decode ensures that keys are distinct.
func Keys[E Element](elements []E) []string {
	names := map[string]int{}
	hashes := map[[sha256.Size]byte]int{}
	for _, element := range elements {
		names[element.identity().name]++
		hashes[element.identity().hash(false)]++
	}
	keys := make([]string, len(elements))
	for i, element := range elements {
		id := element.identity()
		keys[i] = id.name
		if names[id.name] > 1 {
			hash := id.hash(hashes[id.hash(false)] > 1)
			keys[i] = fmt.Sprintf("%s-%x", id.name, hash[:4])
		}
	}
	return keys
}

func validateIdentities[E Element](field string, elements []E) error {
	seen := map[string]int{}
	for i, key := range Keys(elements) {
		if name := elements[i].identity().name; !elementNamePattern.MatchString(name) {
			return invalid("%s[%d].name: %.128q must be two or more lower-case letters or digits, with -, _ or + only in between", field, i, name)
		}
		if first, ok := seen[key]; ok {
			return invalid("%s[%d] has the same identity as entry %d: change its name or extraIdentity", field, i, first)
		}
		seen[key] = i
	}
	return nil
}
