package notification

import (
	"errors"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

// TestParse covers each registry's webhook format. An empty tag means that any tag may
// have changed, and nil that the event is ignored.
func TestParse(t *testing.T) {
	event := func(tag string, deleted bool) []Event {
		return []Event{{ocm.Repository{SubPath: "a/b", Component: "example.com/app"}, tag, deleted}}
	}
	for _, tc := range []struct {
		flavor       Flavor
		ceType, body string
		want         []Event
	}{
		{Generic, "", `{"type":"image.created","data":{"repository":REPO,"version":"1.0.0+a"}}`, event("1.0.0.build-a", false)},
		{Generic, "", `{"type":"image.updated","data":{"repository":REPO}}`, event("", false)},
		{Generic, "", `{"type":"image.deleted","data":{"repository":REPO,"version":"v1"}}`, event("v1", true)},
		{Generic, "", `{"type":"repository.deleted","data":{"repository":REPO}}`, event("", true)},
		{Generic, "", `{"type":"image.created","data":{"repository":"my-component-descriptors/a"}}`, nil},
		{Zot, "zotregistry.image.updated", `{"name":REPO,"reference":"v1"}`, event("v1", false)},
		{Zot, "zotregistry.image.updated", `{"name":REPO,"digest":"sha256:a"}`, nil},
		{Zot, "zotregistry.image.lint_failed", `{"name":REPO}`, nil},
		{Zot, "zotregistry.repository.created", `{"name":REPO}`, event("", false)},
		{Zot, "", `{"type":"zotregistry.image.deleted","data":{"name":REPO,"reference":"sha256:a"}}`, event("", true)},
		{Distribution, "", `{"events":[{"action":"pull","target":{"repository":REPO,"tag":"v1"}},{"action":"push","target":{"repository":REPO}}]}`, nil},
		{Distribution, "", `{"events":[{"action":"push","target":{"repository":REPO,"tag":"latest"}},{"action":"delete","target":{"repository":REPO}}]}`, event("", true)},
		{Harbor, "", `{"type":"PUSH_ARTIFACT","occur_at":1,"event_data":{"resources":[{"digest":"sha256:a","tag":"v1"}],"repository":{"name":"b","repo_full_name":REPO}}}`, event("v1", false)},
		{Harbor, "", `{"type":"PUSH_ARTIFACT","event_data":{"resources":[{"tag":"sha256:a"}],"repository":{"repo_full_name":REPO}}}`, nil},
		{Harbor, "", `{"type":"PULL_ARTIFACT","event_data":{"resources":[{"tag":"v1"}],"repository":{"repo_full_name":REPO}}}`, nil},
		{Harbor, "", `{"type":"DELETE_ARTIFACT","event_data":{"resources":[{"tag":"latest"}],"repository":{"repo_full_name":REPO}}}`, event("", true)},
		{Harbor, "", `{"type":"REPLICATION","event_data":{"replication":{"job_status":"Success"}}}`, nil},
		{Harbor, "", `{"specversion":"1.0","type":"harbor.artifact.pushed","data":{"resources":[{"tag":"v1"}],"repository":{"repo_full_name":REPO}}}`, event("v1", false)},
		{Harbor, "", `{"specversion":"1.0","type":"harbor.artifact.deleted","data":{"resources":[{"tag":"v1"}],"repository":{"repo_full_name":REPO}}}`, event("", true)},
	} {
		t.Run(tc.body, func(t *testing.T) {
			got, err := Parse(tc.flavor, tc.ceType, strings.NewReader(strings.ReplaceAll(tc.body, "REPO", `"a/b/component-descriptors/example.com/app"`)))
			check.OK(t, err)
			check.Equal(t, got, tc.want)
		})
	}
}

func TestMalformed(t *testing.T) {
	for _, flavor := range []Flavor{Generic, Zot, Distribution, Harbor, "other"} {
		for _, body := range []string{"", "{", "{}", "[]", "null"} {
			if _, err := Parse(flavor, "", strings.NewReader(body)); err == nil || errors.Is(err, ErrTooLarge) {
				t.Errorf("%s %q: got %v", flavor, body, err)
			}
		}
	}
}

// A request may have 100 events and 1 MiB. 349,000 empty events just fit in that size,
// and must be rejected in bounded memory.
func TestLimits(t *testing.T) {
	check.LimitMemory(t)
	events := func(n int) string { return `{"events":[{}` + strings.Repeat(",{}", n-1) + "]}" }
	full := events(1) + strings.Repeat(" ", 1<<20-len(events(1)))
	for body, want := range map[string]error{events(100): nil, events(101): ErrTooLarge, events(349_000): ErrTooLarge, full: nil, full + " ": ErrTooLarge} {
		if _, err := Parse(Distribution, "", strings.NewReader(body)); !errors.Is(err, want) {
			t.Errorf("%d bytes: got %v, want %v", len(body), err, want)
		}
	}
}
