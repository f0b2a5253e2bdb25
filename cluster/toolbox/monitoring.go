package toolbox

import (
	"context"
	"io"
)

// unoptimizedFlags shorten the build of a program that shares few packages with the provider.
func unoptimizedFlags(tags string) []string {
	return append(buildFlags("-s -w"), "-gcflags=all=-N -l -dwarf=false", "-gcflags=std=", "-tags="+tags)
}

var prometheus3 = set{
	name:     "prometheus-3",
	module:   "cluster/tools/prometheus",
	contents: "Prometheus 3; this happens once and takes about a minute on 2 cores",
	programs: []string{"github.com/prometheus/prometheus/cmd/prometheus"},
	flags:    unoptimizedFlags("remove_all_sd"),
}

var thanos = set{
	name:     "thanos",
	module:   "cluster/tools/thanos",
	contents: "Thanos; this happens once and takes about 2 minutes on 2 cores",
	programs: []string{"github.com/thanos-io/thanos/cmd/thanos"},
	flags:    unoptimizedFlags("slicelabels"), // Thanos's releases have this tag, and its code relies on it.
}

// Prometheus3 returns a directory with prometheus, without service discovery and web pages.
func Prometheus3(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	return prometheus3.cached(ctx, root, progress)
}

// Thanos returns a directory with thanos.
func Thanos(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	return thanos.cached(ctx, root, progress)
}
