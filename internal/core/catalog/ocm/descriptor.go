// Package ocm reads and writes descriptors and defines how they are stored in an OCI
// registry. All input is untrusted. Errors about it are of type *problem.Error.
package ocm

import (
	"bytes"
	"encoding/json"
	"strings"
)

// Descriptor holds the fields that the catalog uses, for either schema version.
type Descriptor struct {
	Name       string
	Version    string
	Provider   string
	Labels     []Label
	Resources  []Resource
	References []Reference
}

// Label is a named JSON value.
type Label struct {
	Name string `json:"name"`
	// Signing is true if the component's signature covers the label.
	Signing bool `json:"signing,omitempty"`
	Value   any  `json:"value"`
}

// Resource is an artifact of a component version, such as an image or a chart.
type Resource struct {
	Access        Access            `json:"access"`
	Digest        Digest            `json:"digest,omitzero"`
	ExtraIdentity map[string]string `json:"extraIdentity,omitempty"`
	Labels        []Label           `json:"labels,omitempty"`
	Name          string            `json:"name"`
	Relation      string            `json:"relation"`
	Type          string            `json:"type"`
	Version       string            `json:"version"`
}

// Reference names a version of another component.
type Reference struct {
	ComponentName string            `json:"componentName"`
	Digest        Digest            `json:"digest,omitzero"`
	ExtraIdentity map[string]string `json:"extraIdentity,omitempty"`
	Labels        []Label           `json:"labels,omitempty"`
	Name          string            `json:"name"`
	Version       string            `json:"version"`
}

// Digest is the hash that OCM signs. It is recorded, not verified.
type Digest struct {
	HashAlgorithm          string `json:"hashAlgorithm"`
	NormalisationAlgorithm string `json:"normalisationAlgorithm"`
	Value                  string `json:"value"`
}

// Access locates a resource. Its fields depend on its type.
type Access map[string]any

// Field returns the named field, or "" if it is not a string.
func (a Access) Field(name string) string {
	value, _ := a[name].(string)
	return value
}

// Type returns the access type without a version suffix.
func (a Access) Type() string { return BaseType(a.Field("type")) }

// BaseType removes a version suffix: "helmChart/v1" becomes "helmChart", while
// "application/vnd.example" is unchanged.
func BaseType(name string) string {
	return strings.TrimSuffix(name, typeVersionPattern.FindString(name))
}

// Encode returns d as a JSON document of schema v2 with sorted keys. Decode drops
// sources and signatures, so use the original document to copy a descriptor.
func Encode(d *Descriptor) ([]byte, error) {
	component := map[string]any{
		"name":                d.Name,
		"version":             d.Version,
		"provider":            d.Provider,
		"resources":           append([]Resource{}, d.Resources...),
		"componentReferences": append([]Reference{}, d.References...),
		"repositoryContexts":  []any{},
		"sources":             []any{},
	}
	if providerName(d.Provider) != d.Provider { // The name itself looks like JSON.
		component["provider"] = map[string]string{"name": d.Provider}
	}
	if len(d.Labels) > 0 {
		component["labels"] = d.Labels
	}
	return marshal(map[string]any{"meta": map[string]string{"schemaVersion": "v2"}, "component": component})
}

// marshal returns compact JSON without HTML escapes.
func marshal(value any) ([]byte, error) {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		return nil, err
	}
	return bytes.TrimSpace(out.Bytes()), nil
}
