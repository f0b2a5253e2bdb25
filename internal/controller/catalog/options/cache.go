package options

import "sigs.k8s.io/controller-runtime/pkg/cache"

// Cache returns the cache options of a manager that watches the given namespaces,
// or all if there are none.
func Cache(namespaces []string) cache.Options {
	// managedFields are unused and take about half of a cached object.
	o := cache.Options{DefaultTransform: cache.TransformStripManagedFields()}
	if len(namespaces) > 0 {
		o.DefaultNamespaces = map[string]cache.Config{}
		for _, namespace := range namespaces {
			o.DefaultNamespaces[namespace] = cache.Config{}
		}
	}

	return o
}
