package charge

import (
	"math/rand/v2"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

// TestSelects checks which workloads an entry of spec.usageSources matches.
// OpenCost reports unused node capacity under the pseudo-namespace __idle__.
func TestSelects(t *testing.T) {
	api := Workload{Namespace: "prod", Controller: "api", ControllerKind: "deployment", Pod: "api-7c9-x"}
	backup := Workload{Namespace: "prod", Controller: "backup-29584140", ControllerKind: "job", Pod: "backup-29584140-q"}
	const idleCost = "__idle__"
	idle := Workload{Namespace: idleCost, Controller: "api", ControllerKind: "deployment"}

	cases := map[string]struct {
		reason   string
		source   Source
		workload Workload
		want     bool
	}{
		"Namespace":                {reason: "A namespace selects all of its workloads.", source: Source{Namespace: "prod"}, workload: api, want: true},
		"OtherNamespace":           {reason: "A namespace does not select other namespaces.", source: Source{Namespace: "test"}, workload: api},
		"Controller":               {reason: "The kind is case-insensitive.", source: Source{Kind: "Deployment", Name: "api", Namespace: "prod"}, workload: api, want: true},
		"AllHaveToMatch":           {reason: "All set fields must match.", source: Source{Kind: "StatefulSet", Name: "api", Namespace: "prod"}, workload: api},
		"KindAlone":                {reason: "A kind alone matches any name.", source: Source{Kind: "Deployment"}, workload: api, want: true},
		"NameAlone":                {reason: "A name alone matches the controller.", source: Source{Name: "api"}, workload: api, want: true},
		"NameIgnoresPod":           {reason: "A name alone does not match the pod.", source: Source{Name: "api-7c9-x"}, workload: api},
		"PodName":                  {reason: "With kind Pod, the name matches the pod.", source: Source{Kind: "Pod", Name: "api-7c9-x"}, workload: api, want: true},
		"PodNameIgnoresController": {reason: "With kind Pod, the name does not match the controller.", source: Source{Kind: "Pod", Name: "api"}, workload: api},
		"PodInNamespace":           {reason: "Kind Pod matches any controller kind.", source: Source{Kind: "Pod", Namespace: "prod"}, workload: backup, want: true},
		"PodAlone":                 {reason: "Kind Pod alone is ignored, because it would select the whole cluster.", source: Source{Kind: "Pod"}, workload: api},
		"Empty":                    {reason: "An empty source selects nothing.", source: Source{}, workload: api},
		"CronJob":                  {reason: "A CronJob's pods are reported under its Jobs.", source: Source{Kind: "CronJob", Name: "backup"}, workload: backup, want: true},
		"CronJobItself":            {reason: "A CronJob matches pods reported under the CronJob.", source: Source{Kind: "CronJob", Name: "backup"}, workload: Workload{Controller: "backup", ControllerKind: "cronjob"}, want: true},
		"JobWithSameName":          {reason: "A CronJob matches a Job with the same name.", source: Source{Kind: "CronJob", Name: "backup"}, workload: Workload{Controller: "backup", ControllerKind: "Job"}, want: true},
		"OtherJob":                 {reason: "The Job name's suffix must be numeric.", source: Source{Kind: "CronJob", Name: "backup"}, workload: Workload{Controller: "backup-db-29584140", ControllerKind: "job"}},
		"JobNeedsFullName":         {reason: "A Job is selected by its whole name.", source: Source{Kind: "Job", Name: "backup"}, workload: backup},
		"CronJobWithoutName":       {reason: "A CronJob source needs a name to match Jobs.", source: Source{Kind: "CronJob", Namespace: "prod"}, workload: backup},
		"IdleByName":               {reason: "Idle cost is not selected by name.", source: Source{Name: "api"}, workload: idle},
		"IdleByNamespace":          {reason: "Idle cost is selected by its pseudo-namespace.", source: Source{Namespace: idleCost}, workload: idle, want: true},
		"NoPattern":                {reason: "Names are matched literally.", source: Source{Name: "a%"}, workload: api},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.source.Selects(tc.workload); got != tc.want {
				t.Errorf("%s\n%+v.Selects(%+v): want %t, got %t", tc.reason, tc.source, tc.workload, tc.want, got)
			}
		})
	}
}

// TestSelectsAgrees compares Selects with the reference calculator on random
// input.
func TestSelectsAgrees(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	hour := at("2026-03-05T10:00:00Z")
	selected := 0
	for range 4000 {
		sub := reference.RandomSubscription(r, hour, 1)
		for _, row := range reference.RandomRows(r, hour, nil, 10) {
			row.OpenCostNames = r.IntN(2) == 0
			for _, s := range sub.Sources {
				w := Workload{Namespace: row.Namespace, Controller: row.Controller, ControllerKind: row.Kind, Pod: row.Pod}
				if row.OpenCostNames {
					w.Matching = collection.MatchOpenCost
				}
				want, got := s.Selects(row), Source(s).Selects(w)
				if want != got {
					t.Fatalf("%+v on %+v: want %t, got %t", s, w, want, got)
				}
				if got {
					selected++
				}
			}
		}
	}
	if selected < 1000 {
		t.Errorf("too few samples: %d matches", selected)
	}
}
