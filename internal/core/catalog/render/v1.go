package render

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

// This file has the image rules of FirstRenderer. They match too much, but must not
// change: a published artifact is restored with the same bytes.

// addFirstRules adds the rules to a kustomization, and records their effect.
func (r *renderer) addFirstRules(kustomization object, set *manifestSet) error {
	rules, err := rewriteImages(set.names, r.in.Images)
	if len(rules) > 0 {
		kustomization["images"] = rules
	}
	for i, use := range set.report.Uses {
		for _, item := range rules {
			rule, _ := item.(object)
			if !use.Fixed && text(rule, "name") == imageName(use.Image) {
				set.report.Uses[i].Pulls = text(rule, "newName") + ruleSuffix(rule, use.Image)
			}
		}
	}
	return err
}

func ruleSuffix(rule object, image string) string {
	switch {
	case text(rule, "digest") != "":
		return "@" + text(rule, "digest")
	case text(rule, "newTag") != "":
		return ":" + text(rule, "newTag")
	}
	return strings.TrimPrefix(image, imageName(image))
}

// imageName returns a reference without its tag and digest.
func imageName(reference string) string {
	name, _, _ := strings.Cut(reference, "@")
	if colon := strings.LastIndex(name, ":"); colon > strings.LastIndex(name, "/") {
		return name[:colon]
	}
	return name
}

// collectImages adds the names of an object's images, without tags and digests. It
// looks where Kustomize does.
func collectImages(root object, names map[string]bool) {
	walk(root, func(o object) {
		for _, field := range []string{"containers", "initContainers"} {
			containers, _ := o[field].([]any)
			for _, item := range containers {
				container, _ := item.(object)
				names[imageName(text(container, "image"))] = true
			}
		}
	})
}

// walk visits every object in a JSON value, in no particular order.
func walk(value any, visit func(object)) {
	switch value := value.(type) {
	case object:
		visit(value)
		for _, field := range value {
			walk(field, visit)
		}
	case []any:
		for _, item := range value {
			walk(item, visit)
		}
	}
}

// rewriteImages returns the images field of a kustomization. Transferring a component
// changes the host of its images and can add a path prefix, so a name in the manifests
// belongs to the resource whose path ends with the name's path.
func rewriteImages(names map[string]bool, resources map[string]string) ([]any, error) {
	images := map[string]ocm.Image{}
	bySuffix := map[string][]string{}
	for _, key := range slices.Sorted(maps.Keys(resources)) {
		image, err := ocm.ParseImage("oci://" + resources[key])
		if err != nil {
			return nil, fmt.Errorf("resource %q: %w", key, err)
		}
		images[key] = image
		for suffix := image.Repository; suffix != ""; _, suffix, _ = strings.Cut(suffix, "/") {
			bySuffix[suffix] = append(bySuffix[suffix], key)
		}
	}
	var rules []any
	for _, name := range slices.Sorted(maps.Keys(names)) {
		keys := slices.CompactFunc(slices.Clone(bySuffix[imagePath(name)]), func(a, b string) bool { return images[a] == images[b] })
		if len(keys) > 1 {
			return nil, fmt.Errorf("image %q matches several resources (%s); give each its own repository and use the full path in the manifests", name, strings.Join(keys, ", "))
		}
		if len(keys) == 1 {
			rules = append(rules, imageRule(name, images[keys[0]]))
		}
	}
	return rules, nil
}

// imagePath returns a name without its host, or "" if the name is invalid.
func imagePath(name string) string {
	if !strings.Contains(name, "/") {
		return name // A mirror need not keep Docker Hub's implicit "library/".
	}
	image, _ := ocm.ParseImage(name)
	return image.Repository
}
