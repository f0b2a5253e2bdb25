// Package images finds the container images in Kubernetes objects and compares them with
// the images that a component declares. See docs/design/catalog.md#images.
package images

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// These limits keep the status of a RenderTask small.
const (
	MaxUses         = 256
	maxWarnings     = 20
	maxImageLength  = 512
	maxSourceLength = 200
)

// A Use is an image reference in a rendered object.
type Use struct {
	// Object is the kind and name, and Container the container or volume, of the first use.
	Object    string `json:"object"`
	Container string `json:"container"`
	// Image is the reference as written, and Pulls the one that the cluster gets.
	Image string `json:"image"`
	Pulls string `json:"pulls"`
	// Hook is true in a Helm hook.
	Hook bool `json:"hook,omitempty"`
	// Fixed is true where Flux's post-renderer cannot replace the image.
	Fixed bool `json:"fixed,omitempty"`
	// Optional is true if a chart has it only on a cluster with an additional API.
	Optional bool `json:"optional,omitempty"`
}

// A Report lists the images of a component's objects.
type Report struct {
	Uses     []Use    `json:"uses,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
	// Error says why the list is incomplete.
	Error string `json:"error,omitempty"`
}

// Warnf adds a warning unless the report has it already, or has 20.
func (r *Report) Warnf(format string, args ...any) {
	if text := fmt.Sprintf("%.1024s", fmt.Sprintf(format, args...)); len(r.Warnings) < maxWarnings && !slices.Contains(r.Warnings, text) {
		r.Warnings = append(r.Warnings, text)
	}
}

// A Field is a Use with the means to change it.
type Field struct {
	Use

	Set func(image string)
}

// Add records a use, unless an earlier one has the same image and restrictions.
func (r *Report) Add(use Use) {
	switch {
	case slices.ContainsFunc(r.Uses, func(u Use) bool {
		return u.Image == use.Image && u.Hook == use.Hook && u.Fixed == use.Fixed
	}):
	case len(r.Uses) == MaxUses:
		r.Error = fmt.Sprintf("the objects exceed the limit of %d different images", MaxUses)
	default:
		r.Uses = append(r.Uses, use)
	}
}

var (
	workloadKinds = []string{"Pod", "PodTemplate", "ReplicationController", "ReplicaSet", "Deployment", "StatefulSet", "DaemonSet", "Job", "CronJob"}
	// Kustomize replaces the images of volumes only at these paths.
	replacedVolumes = []string{"spec.volumes", "spec.template.spec.volumes"}
	wordPattern     = regexp.MustCompile(`[a-zA-Z0-9][-\w.:/@+]*`)
)

// Scan returns the image fields of an object that is not a List. It warns of other text
// that names a declared repository or, in a custom resource, looks like an image.
func (r *Report) Scan(object map[string]any, declared Set) []Field {
	kind, _ := object["kind"].(string)
	if kind == "CustomResourceDefinition" {
		return nil
	}
	metadata, _ := object["metadata"].(map[string]any)
	name, _ := metadata["name"].(string)
	s := scanner{report: r, declared: declared, object: cut(kind+" "+name, maxSourceLength), workload: slices.Contains(workloadKinds, kind)}
	s.custom = !s.workload && kind != "ConfigMap" && kind != "Secret"
	s.visit(object, nil, "")
	return s.fields
}

type scanner struct {
	report           *Report
	declared         Set
	object           string
	workload, custom bool
	fields           []Field
}

// visit walks a JSON value. It skips the key that holds an image already collected.
func (s *scanner) visit(value any, path []string, skip string) {
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			if key != skip {
				s.visit(value[key], append(path, key), "")
			}
		}
	case []any:
		for _, item := range value {
			fields, _ := item.(map[string]any)
			s.visit(item, path, s.collect(fields, path))
		}
	case string:
		s.mention(value, path)
	}
}

// collect records the image of a list item that is a container or a volume, and returns its key.
func (s *scanner) collect(item map[string]any, path []string) string {
	if item == nil {
		return ""
	}
	name, _ := item["name"].(string)
	use := Use{Object: s.object, Container: cut("container "+name, maxSourceLength)}
	holder := item
	key := "image"
	switch path[len(path)-1] {
	case "containers", "initContainers":
	case "ephemeralContainers":
		use.Fixed = true
	case "volumes":
		use.Container = cut("volume "+name, maxSourceLength)
		use.Fixed = !slices.Contains(replacedVolumes, strings.Join(path, "."))
		holder, _ = item["image"].(map[string]any)
		key = "reference"
	default:
		return ""
	}
	image, _ := holder[key].(string)
	if holder == nil || image == "" && !s.workload { // An operator has defaults for its containers.
		return ""
	}
	use.Image = cut(image, maxImageLength)
	use.Pulls = use.Image
	s.fields = append(s.fields, Field{use, func(image string) { holder[key] = image }})
	return "image"
}

func (s *scanner) mention(text string, path []string) {
	if !strings.ContainsAny(text, "/:") || path[0] == "apiVersion" || len(s.report.Warnings) == maxWarnings {
		return
	}
	for _, word := range wordPattern.FindAllString(text, -1) {
		word = strings.TrimRight(word, ".:")
		if len(word) > maxImageLength || !strings.ContainsAny(word, "/:") || strings.Contains(word, "://") {
			continue
		}
		isImage := s.custom && word == text && slices.Contains([]string{"image", "imageName"}, path[len(path)-1])
		if advice := s.declared.advise(word, isImage); advice != "" {
			s.report.Warnf("%s: %s names %s, which is not redirected; %s", s.object, cut(strings.Join(path, "."), maxSourceLength), word, advice)
		}
	}
}

func cut(text string, limit int) string { return fmt.Sprintf("%.*s", limit, text) }
