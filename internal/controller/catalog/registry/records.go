package registry

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

const (
	// maxSpecBytes is below etcd's limit of 1.5 MiB, which the API server reports as an
	// internal error that looks transient.
	maxSpecBytes = 1 << 20
	// mappingVersion must be increased when a descriptor maps to a different object than
	// in the previous release, so that all descriptors are read again.
	mappingVersion = 2
)

// A storedRecord is the value of a ComponentVersion's scan-record annotation. With the
// spec, it lets a scan skip an unchanged version, also after a restart. Being part of
// the object, it cannot be stored unless the object is.
type storedRecord struct {
	Component string          `json:"component"`
	SubPath   string          `json:"subPath,omitempty"`
	Checksum  string          `json:"checksum"`
	Warnings  []storedWarning `json:"warnings,omitempty"`
}

type storedWarning struct {
	Reason  problem.Reason `json:"reason"`
	Message string         `json:"message"`
}

// checksum covers discovery's fields of cv and the settings that they depend on. If
// either is edited, the next scan reads the descriptor again.
func (p *pass) checksum(cv *v1alpha1.ComponentVersion, mapping int) (string, error) {
	fields := []any{mapping, p.scanOptions.Options, descriptorFields(cv.Spec), cv.Annotations[v1alpha1.AnnotationUnrenderable]}
	if undeployed, ok := cv.Annotations[v1alpha1.AnnotationUndeployed]; ok {
		fields = append(fields, undeployed)
	}
	data, err := json.Marshal(fields)
	if len(data) > maxSpecBytes {
		return "", problem.New(problem.RejectedByAPI, "the ComponentVersion exceeds the limit of %d bytes; use fewer or smaller resources and values templates", maxSpecBytes)
	}
	return fmt.Sprintf("%.12x", sha256.Sum256(data)), err
}

func (p *pass) storeRecord(cv *v1alpha1.ComponentVersion, e *entry.Entry) (err error) {
	stored := storedRecord{Component: e.Component, SubPath: e.SubPath}
	if stored.Checksum, err = p.checksum(cv, mappingVersion); err != nil {
		return err
	}
	for _, w := range e.Warnings {
		stored.Warnings = append(stored.Warnings, storedWarning{w.Reason, w.Message})
	}
	data, err := json.Marshal(stored)
	cv.Annotations[v1alpha1.AnnotationScanRecord] = string(data)
	return err
}

// records returns what earlier scans found, from the cached ComponentVersions that match filters.
func (w *writer) records(ctx context.Context, filters ...client.ListOption) ([]discovery.Record, error) {
	var list v1alpha1.ComponentVersionList
	if err := w.client.List(ctx, &list, append(filters, client.InNamespace(w.registry.Namespace), client.UnsafeDisableDeepCopy)...); err != nil {
		return nil, err
	}
	var records []discovery.Record
	for i := range list.Items {
		cv := &list.Items[i]
		var stored storedRecord
		if !objects.Discovered(cv) || json.Unmarshal([]byte(cv.Annotations[v1alpha1.AnnotationScanRecord]), &stored) != nil {
			continue
		}
		id := entry.ID{Component: stored.Component, Version: cv.Spec.Tag}
		if cv.Name != id.ObjectName() { // A user's copy of a discovered object.
			continue
		}
		if ref := cv.Spec.RegistryRef; ref != nil && ref.Name == w.registry.Name {
			w.wasRemoved[id] = removed(cv)
			records = append(records, w.record(ctx, id, cv, stored))
		} else if record, ok := w.state.duplicate(id); ok && !removed(cv) && w.ownedByOther(ctx, ref) {
			records = append(records, record)
		}
	}
	return records, nil
}

// record leaves the digest empty if cv or its Component must be written again.
func (w *writer) record(ctx context.Context, id entry.ID, cv *v1alpha1.ComponentVersion, stored storedRecord) discovery.Record {
	record := discovery.Record{ID: id, SubPath: stored.SubPath}
	checksum, err := w.checksum(cv, mappingVersion)
	if err == nil && checksum == stored.Checksum && w.client.Get(ctx, w.key(cv.Spec.ComponentRef.Name), &v1alpha1.Component{}, client.UnsafeDisableDeepCopy) == nil {
		record.ManifestDigest = cv.Spec.ManifestDigest
	} else {
		record.Pins = w.upgradePins(cv, stored)
	}
	for _, d := range cv.Spec.Dependencies {
		record.Dependencies = append(record.Dependencies, entry.Dependency{Component: d.ComponentName, ReferencedVersion: d.ReferencedVersion})
	}
	for _, found := range stored.Warnings {
		record.Warnings = append(record.Warnings, &problem.Error{Reason: found.Reason, Message: found.Message})
	}
	if removed(cv) {
		record.Misses = discovery.MissesUntilRemoved
	} else if w.state.missed[id] {
		record.Misses = 1
	}
	return record
}

// upgradePins returns the digests of cv if only an increase of mappingVersion makes it
// outdated, or else nil. An upgrade of the provider must not change what is deployed.
func (p *pass) upgradePins(cv *v1alpha1.ComponentVersion, stored storedRecord) *discovery.Pins {
	for mapping := 1; mapping < mappingVersion; mapping++ {
		if checksum, err := p.checksum(cv, mapping); err != nil || checksum != stored.Checksum {
			continue
		}
		pins := &discovery.Pins{ManifestDigest: cv.Spec.ManifestDigest, Digests: map[string]string{}}
		for key, r := range cv.Spec.Resources {
			pins.Digests[key] = r.Digest
		}
		return pins
	}
	return nil
}
