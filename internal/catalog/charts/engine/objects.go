package engine

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"

	"helm.sh/helm/v3/pkg/releaseutil"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
)

// maxNames are the limits that a long release name usually breaks. A longer StatefulSet
// is accepted, but its controller cannot create pods.
var maxNames = map[string]int{"v1/Service": 63, "batch/v1/Job": 63, "batch/v1/CronJob": 52, "apps/v1/StatefulSet": 52}

// addFile records the images of a YAML stream. Its uses inherit the flags of context.
func (s *scan) addFile(text string, context images.Use) error {
	documents := releaseutil.SplitManifests(text)
	keys := slices.Collect(maps.Keys(documents))
	sort.Sort(releaseutil.BySplitManifestsOrder(keys))
	for _, key := range keys {
		var object map[string]any
		if err := yaml.Unmarshal([]byte(documents[key]), &object); err != nil {
			return err
		}
		flags := context
		if events, ok, _ := unstructured.NestedString(object, "metadata", "annotations", "helm.sh/hook"); ok {
			flags.Hook = true
			if isTest(events) {
				continue
			}
		}
		s.addObject(object, flags)
	}
	return nil
}

// isTest reports whether a hook runs only in helm test, which the HelmRelease does not enable.
func isTest(events string) bool {
	return !slices.ContainsFunc(strings.Split(events, ","), func(event string) bool {
		return !strings.HasPrefix(strings.ToLower(strings.TrimSpace(event)), "test")
	})
}

func (s *scan) addObject(object map[string]any, context images.Use) {
	u := unstructured.Unstructured{Object: object}
	if items, ok := object["items"].([]any); ok && strings.HasSuffix(u.GetKind(), "List") {
		for _, item := range items {
			member, _ := item.(map[string]any)
			s.addObject(member, context)
		}
		return
	}
	if limit, ok := maxNames[u.GetAPIVersion()+"/"+u.GetKind()]; ok && len(u.GetName()) > limit && !context.Optional {
		s.report.Error = fmt.Sprintf("the name of %s %.253s exceeds the limit of %d characters; shorten it with spec.releaseName or spec.values of the Release", u.GetKind(), u.GetName(), limit)
	}
	for _, field := range s.report.Scan(object, s.Declared) {
		field.Hook = context.Hook
		field.Optional = context.Optional
		field.Fixed = field.Fixed || context.Fixed
		s.report.Add(field.Use)
	}
}
