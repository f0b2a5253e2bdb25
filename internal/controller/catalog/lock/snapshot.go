package lock

import (
	"context"
	"sync"
	"sync/atomic"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// A parsedCatalog is a snapshot of all namespaces. It is immutable.
type parsedCatalog struct {
	catalog  *snapshot.Catalog
	keys     objects.Keys
	versions []snapshot.ComponentVersion
}

// snapshots shares one snapshot between reconciles until the catalog changes.
type snapshots struct {
	valid   atomic.Bool
	mu      sync.Mutex
	current *parsedCatalog
}

func (s *snapshots) invalidate() { s.valid.Store(false) }

func (s *snapshots) get(ctx context.Context, reader client.Reader, public []string) (*parsedCatalog, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// Set the flag before reading, so that a change during the read clears it again.
	if s.valid.Swap(true) {
		return s.current, nil
	}
	objects, keys, err := objects.LoadObjects(ctx, reader, metav1.NamespaceAll, public)
	if err != nil {
		s.invalidate()
		return nil, err
	}
	for i := range objects.Versions {
		objects.Versions[i].Lock.Entries = nil // Saves memory: each reconcile reads the current lock.
	}
	s.current = &parsedCatalog{catalog: snapshot.New(objects), keys: keys, versions: objects.Versions}
	return s.current, nil
}

// affected returns the ComponentVersions to resolve after changes in a namespace.
func (s *parsedCatalog) affected(namespace string, d *delivery) sets.Set[catalog.Ref] {
	changed := d.components.Clone()
	for name := range d.components {
		changed.Insert(s.keys.OfComponent(namespace, name))
	}
	roots := sets.New[catalog.Ref]()
	for key := range changed {
		roots.Insert(s.catalog.Affected(snapshot.Component{Namespace: namespace, Key: key})...)
	}
	for _, v := range s.versions {
		own := v.Ref.Namespace == namespace && (d.everything || changed.Has(v.Component))
		// An invalid tag is an error only while another version depends on the component.
		if own || s.catalog.Get(v.Ref).VersionErr != nil {
			roots.Insert(v.Ref)
		}
	}
	return roots
}
