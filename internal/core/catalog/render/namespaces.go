package render

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// These limits keep the status of a RenderTask small.
const (
	maxNamespaces = 32
	maxLabels     = 32
)

const dnsLabel = `[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?`

var (
	namespacePattern   = regexp.MustCompile(`^` + dnsLabel + `$`)
	labelPrefixPattern = regexp.MustCompile(`^` + dnsLabel + `(\.` + dnsLabel + `)*$`)
	podSecurityPattern = regexp.MustCompile(`^(enforce|audit|warn)(=(privileged|baseline|restricted)|-version=(latest|v1\.(0|[1-9]\d{0,3})))$`)
	labelPattern       = regexp.MustCompile(`^[a-zA-Z0-9]([-.\w]{0,61}[a-zA-Z0-9])?$`)
)

// Namespaces describes how a component's manifests use namespaces.
type Namespaces struct {
	// Named is true if an object sets metadata.namespace.
	Named bool `json:"named,omitempty"`
	// Declared has the Namespace objects. They are left out of the artifact: Flux would
	// rename them to the tenant's namespace, and delete that with the component.
	Declared []Namespace `json:"declared,omitempty"`
}

// Namespace is a Namespace object in a component's manifests.
type Namespace struct {
	Name   string            `json:"name"`
	Labels map[string]string `json:"labels,omitempty"`
}

// IsNamespace reports whether name is valid for a namespace.
func IsNamespace(name string) bool { return namespacePattern.MatchString(name) }

// declare validates like the API server. All Namespaces of a cluster are applied
// together, so an invalid one would block every other component.
func (n *Namespaces) declare(metadata object) error {
	namespace := Namespace{Name: text(metadata, "name"), Labels: map[string]string{}}
	labels, _ := metadata["labels"].(object)
	if !IsNamespace(namespace.Name) {
		return fmt.Errorf("the name of Namespace %.128q must be a DNS label", namespace.Name)
	}
	if len(n.Declared) == maxNamespaces || len(labels) > maxLabels {
		return fmt.Errorf("the manifests exceed the limit of %d Namespaces with %d labels each", maxNamespaces, maxLabels)
	}
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		value, ok := labels[key].(string)
		if !ok || !isLabelKey(key) || value != "" && !labelPattern.MatchString(value) {
			return fmt.Errorf("label %.128q of Namespace %q must have a valid key and string value", key, namespace.Name)
		}
		if mode, ok := strings.CutPrefix(key, "pod-security.kubernetes.io/"); ok && !podSecurityPattern.MatchString(mode+"="+value) {
			return fmt.Errorf("label %s=%s of Namespace %q is not a Pod Security setting", key, value, namespace.Name)
		}
		namespace.Labels[key] = value
	}
	n.Declared = append(n.Declared, namespace)
	return nil
}

func isLabelKey(key string) bool {
	prefix, name, ok := strings.Cut(key, "/")
	if !ok {
		return labelPattern.MatchString(key)
	}
	return len(prefix) <= 253 && labelPrefixPattern.MatchString(prefix) && labelPattern.MatchString(name)
}
