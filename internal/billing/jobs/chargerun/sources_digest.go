package chargerun

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// A sourcesDigest is a hash of spec.usageSources; zero means none. The list is
// unbounded, so a run does not retain it. The usage query reads the database's copy of
// the list, after the digests have shown that it matches the object's.
type sourcesDigest [sha256.Size]byte

// digestSources hashes the sources in the form that the database stores.
func digestSources(specSources []v1alpha1.UsageSource) sourcesDigest {
	sources := objects.Sources(specSources)
	if len(sources) == 0 {
		return sourcesDigest{}
	}
	hash := sha256.New()
	for _, s := range sources {
		for _, field := range []string{s.Kind, s.Name, s.Namespace} {
			field = postgres.ReplaceNULs(field)
			length := binary.BigEndian.AppendUint64(nil, uint64(len(field)))
			_, _ = hash.Write(length) // A hash never returns an error.
			_, _ = io.WriteString(hash, field)
		}
	}
	return sourcesDigest(hash.Sum(nil))
}

// A quantitiesDigest is a hash of spec.quantities; zero means none.
type quantitiesDigest [sha256.Size]byte

func digestQuantities(quantities []v1alpha1.Quantity) quantitiesDigest {
	if len(quantities) == 0 {
		return quantitiesDigest{}
	}
	return sha256.Sum256(fmt.Appendf(nil, "%q", quantities))
}

// nonEmpty reports whether there is any source.
func (s sourcesDigest) nonEmpty() bool { return s != sourcesDigest{} }
