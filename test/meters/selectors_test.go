package meters

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The price lists are not measured on every setup, so their selectors must name the same jobs as the meters that are.
func TestExamplesSelectTheSameJobs(t *testing.T) {
	var (
		comment  = regexp.MustCompile(`(?m)#.*$`)
		selector = regexp.MustCompile(`\b(kube|container)_\w+(\{[^}]*\})?`)
		job      = regexp.MustCompile(`\bjob=~?"[^"]+"`)
	)
	meters, err := filepath.Glob("../../examples/meters/*.yaml")
	must(t, err)
	others, err := filepath.Glob("../../examples/*/*/*.yaml")
	must(t, err)
	jobs := map[string]string{} // By the metric's prefix.
	for _, file := range slices.Concat(meters, others) {
		text, err := os.ReadFile(file)
		must(t, err)
		if !strings.Contains(string(text), "kind: CustomMeter") {
			continue
		}
		for _, match := range selector.FindAllStringSubmatch(comment.ReplaceAllString(string(text), ""), -1) {
			got := job.FindString(match[2])
			if jobs[match[1]] == "" {
				jobs[match[1]] = got
			}
			if got == "" || got != jobs[match[1]] {
				t.Errorf("%s: %s does not select the exporter's jobs: %s", file, match[0], jobs[match[1]])
			}
		}
	}
	if len(jobs) != 2 {
		t.Errorf("got the jobs %v, want those of two exporters", jobs)
	}
}
