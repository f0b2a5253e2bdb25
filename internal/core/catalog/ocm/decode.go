package ocm

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

const (
	maxReferences = 256
	maxResources  = 500
)

// document is a serialized descriptor. Schema v2 uses Meta and
// Component, and v3alpha1 the other fields.
type document struct {
	Meta struct {
		SchemaVersion string `json:"schemaVersion"`
	} `json:"meta"`
	Component section `json:"component"`

	APIVersion string  `json:"apiVersion"`
	Kind       string  `json:"kind"`
	Metadata   section `json:"metadata"`
	Spec       section `json:"spec"`
}

type section struct {
	Name                string      `json:"name"`
	Version             string      `json:"version"`
	Provider            any         `json:"provider"`
	Labels              []Label     `json:"labels"`
	Resources           []Resource  `json:"resources"`
	ComponentReferences []Reference `json:"componentReferences"`
	References          []Reference `json:"references"`
}

// Decode parses a JSON or YAML descriptor of schema v2 or v3alpha1. It validates
// only the identifying fields, because published descriptors omit others that the
// schema requires. It fails with UnreadableDescriptor, InvalidDescriptor or TooLarge.
func Decode(data []byte) (*Descriptor, error) {
	var doc document
	if err := unmarshalDocument(data, &doc); err != nil {
		if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && mismatch.Field != "" {
			return nil, invalid("%s: got %s, want %s", mismatch.Field, mismatch.Value, mismatch.Type.Kind())
		}
		return nil, unreadable("descriptor: %v", err)
	}
	switch {
	case doc.Meta.SchemaVersion == "v2":
		d := doc.Component.descriptor(doc.Component.Resources, doc.Component.ComponentReferences)
		return validated(d, "component", "component.resources", "component.componentReferences")
	case doc.APIVersion == "ocm.software/v3alpha1" && doc.Kind == "ComponentVersion":
		d := doc.Metadata.descriptor(doc.Spec.Resources, doc.Spec.References)
		return validated(d, "metadata", "spec.resources", "spec.references")
	}
	return nil, invalid("unknown schema: set meta.schemaVersion to v2, or apiVersion to ocm.software/v3alpha1 and kind to ComponentVersion")
}

func (s section) descriptor(resources []Resource, references []Reference) *Descriptor {
	return &Descriptor{Name: s.Name, Version: s.Version, Provider: providerName(s.Provider), Labels: s.Labels, Resources: resources, References: references}
}

// providerName accepts a name, an object with a name, or that object as a JSON string.
func providerName(provider any) string {
	if object, ok := provider.(map[string]any); ok {
		name, _ := object["name"].(string)
		return name
	}
	text, _ := provider.(string)
	var object struct {
		Name string `json:"name"`
	}
	if json.Unmarshal([]byte(text), &object) == nil && object.Name != "" {
		return object.Name
	}
	return text
}

// validated returns d if it is valid. The other arguments are field paths for messages.
func validated(d *Descriptor, metadata, resources, references string) (*Descriptor, error) {
	switch {
	case len(d.Resources) > maxResources:
		return nil, problem.New(problem.TooLarge, "%s: %d entries exceed the limit of %d", resources, len(d.Resources), maxResources)
	case len(d.References) > maxReferences:
		return nil, problem.New(problem.TooLarge, "%s: %d entries exceed the limit of %d", references, len(d.References), maxReferences)
	case !IsComponentName(d.Name):
		return nil, invalidComponentName(metadata+".name", d.Name)
	case !IsVersion(d.Version):
		return nil, invalid("%s.version: %.128q must be a semantic version, such as 1.2.3", metadata, d.Version)
	case d.Provider == "":
		return nil, invalid("%s.provider: a name is required", metadata)
	}
	for i, reference := range d.References {
		if !IsComponentName(reference.ComponentName) {
			return nil, invalidComponentName(fmt.Sprintf("%s[%d].componentName", references, i), reference.ComponentName)
		}
		if reference.Version == "" {
			return nil, invalid("%s[%d].version is required", references, i)
		}
	}
	if err := validateIdentities(resources, d.Resources); err != nil {
		return nil, err
	}
	if err := validateIdentities(references, d.References); err != nil {
		return nil, err
	}
	return d, nil
}

func invalidComponentName(field, name string) error {
	return invalid("%s: %.256q must be a lower-case domain and path of at most 255 characters, such as example.com/app", field, name)
}

func invalid(format string, args ...any) error {
	return problem.New(problem.InvalidDescriptor, format, args...)
}

func unreadable(format string, args ...any) error {
	return problem.New(problem.UnreadableDescriptor, format, args...)
}
