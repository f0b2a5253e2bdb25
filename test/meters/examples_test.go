package meters

import (
	"io/fs"
	"math/big"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/kube/manifest"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

// quantities are in the meter's unit, by "namespace/pod class".
type quantities map[string]*big.Rat

var r = big.NewRat

// An expectation is what a meter measures, and why.
type expectation struct {
	reason string
	want   quantities

	uncounted int // Series whose first sample is left out.
}

// expectations are by the meter's file in examples/meters, without the extension, or by
// starter/ and the name of a meter in examples/starter.
type expectations map[string]expectation

// cleanHour is what the meters measure in exampleSeries.
func cleanHour() expectations {
	all := expectations{
		"starter/cpu": {
			reason: "The requests of web, job and db-0 exceed their use, and burst uses more than it requests. Pending pods do not count.",
			want:   quantities{"acme/web": r(3, 2), "batch/job": r(6*10, 60), "data/db-0": r(4, 1), "lab/burst": r(3, 1)},
		},
		"starter/memory": {
			reason: "Each running pod requests 2 GiB, and counts its working set where that is larger.",
			want: quantities{
				"acme/web": r(2, 1), "batch/job": r(6*10, 60), "data/db-0": r(4*30+8*30, 60),
				"acme/train": r(2*30, 60), "acme/infer": r(2, 1), "batch/render": r(2*15, 60), "lab/burst": r(2, 1),
			},
		},
		"cpu": {
			reason: "Only pod cgroups count. A new pod counts from its start until its last scrape, 20 seconds before it ends or the hour does.",
			want:   quantities{"acme/web": r(1, 2), "batch/job": r(580*45, 10*3600), "data/db-0": r(1800*1+1780*2, 3600), "lab/burst": r(3, 1)},
		},
		"memory": {
			reason: "The last sample of an ended pod does not count for another five minutes.",
			want:   quantities{"acme/web": r(2, 1), "batch/job": r(6*10, 60), "data/db-0": r(4*30+8*30, 60), "lab/burst": r(1, 1)},
		},
		"gpu": {
			reason: "Pods count while they run, with the model of their node, or without one.",
			want:   quantities{"acme/train NVIDIA-A100-SXM4-80GB": r(4*30, 60), "acme/infer NVIDIA-L4": r(2, 1), "batch/render": r(2*15, 60)},
		},
		"cpu-requests": {
			reason: "Spot takes precedence over the pool. Pod labels and a change of node labels have no effect.",
			want:   quantities{"acme/web high-memory": r(3, 2), "batch/job spot": r(6*10, 60), "data/db-0": r(4, 1), "lab/burst": r(1, 2)},
		},
		"storage": {
			reason: "Claims count once they are bound.",
			want:   quantities{"data ssd": r(100*60+40*30, 60), "data hdd": r(500, 1), "data": r(7, 1)},
		},
		"load-balancers": {
			reason: "A Service counts once it has an address, and once for two addresses.",
			want:   quantities{"acme": r(60+15, 60)},
		},
		"cpu-quota": {
			reason: "The largest hard limit on requests counts, under either of its names.",
			want:   quantities{"acme": r(8*30+16*30, 60), "batch": r(5, 2)},
		},
		"api-calls": {
			reason: "Both instances count, one across a restart. Server errors and other jobs do not.",
			want:   quantities{"acme": r(2*3600+1800+1780, 1)},
		},
		"containers/cpu": {
			reason: "Neither the pod's cgroup nor its sandbox counts. A new container counts from its start.",
			want:   quantities{"acme/web": r(1800+1780, 4*3600), "batch/job": r(580*4, 3600), "lab/burst": r(5, 2)},
		},
		"containers/memory": {
			reason: "The last sample of a container that has ended or restarted does not linger.",
			want:   quantities{"acme/web": r(1, 1), "batch/job": r(5*10, 60), "lab/burst": r(1, 2)},
		},
	}
	all["starter/storage"] = all["storage"]
	all["starter/gpu"] = all["gpu"]
	return all
}

// TestExamples measures one hour of exampleSeries, in which two Prometheus servers
// and two replicas of kube-state-metrics report everything.
func TestExamples(t *testing.T) {
	checkExamples(t, exampleSeries(), cleanHour())
}

func serve(t *testing.T, stored []promtest.Series) *prometheus.Client {
	t.Helper()
	server := promtest.Start(t)
	server.Load(t, stored...)
	client, err := prometheus.New(prometheus.Config{URL: server.URL})
	must(t, err)
	return client
}

func checkExamples(t *testing.T, stored []promtest.Series, cases expectations) {
	checkMeters(t, serve(t, stored), readExamples(t), cases)
}

func checkMeters(t *testing.T, client *prometheus.Client, definitions map[string]*series.Definition, cases expectations) {
	for name, definition := range definitions {
		tc := cases[name]
		delete(cases, name)
		t.Run(name, func(t *testing.T) {
			got, summary := measureHour(t, &measure.Meter{Definition: definition, Source: client, Timeout: time.Minute})
			if diff := cmp.Diff(tc.want, got, cmp.Transformer("", (*big.Rat).RatString)); diff != "" || tc.want == nil {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
			if summary.Uncounted.Series != tc.uncounted || summary.Copies.Series > 0 || len(summary.Doubts) > 0 {
				t.Errorf("want %d uncounted series and no other findings, got %+v", tc.uncounted, summary)
			}
		})
	}
	for name := range cases {
		t.Errorf("there is no example %s", name)
	}
}

// readExamples returns the meters that query Prometheus, by the keys of expectations.
func readExamples(t *testing.T) map[string]*series.Definition {
	t.Helper()
	dir := os.DirFS("../../examples/meters")
	definitions := map[string]*series.Definition{}
	for _, pattern := range []string{"*.yaml", "containers/*.yaml"} {
		files, err := fs.Glob(dir, pattern)
		must(t, err)
		for _, file := range files {
			text, err := fs.ReadFile(dir, file)
			must(t, err)
			var example v1alpha1.CustomMeter
			must(t, yaml.UnmarshalStrict(text, &example))
			if example.Spec.Declared != nil {
				continue
			}
			definitions[strings.TrimSuffix(file, ".yaml")], err = objects.MeterDefinition(example.Spec.Prometheus)
			must(t, err)
		}
	}
	text, err := os.ReadFile("../../examples/starter/10-meters.yaml")
	must(t, err)
	starters, err := manifest.Read[v1alpha1.CustomMeter](text, manifest.Strict)
	must(t, err)
	for _, m := range starters {
		definitions["starter/"+m.Name], err = objects.MeterDefinition(m.Spec.Prometheus)
		must(t, err)
	}
	return definitions
}

func measureHour(t *testing.T, m *measure.Meter) (quantities, series.Summary) {
	t.Helper()
	window := series.Window{Start: hour, Minutes: 60}
	if outages, err := m.Outages(t.Context(), window); err != nil || len(outages) > 0 {
		t.Errorf("the health query fails: %v", err)
	}
	// The exporters' series end ten minutes into the next hour.
	if outages, err := m.Outages(t.Context(), series.Window{Start: window.End(), Minutes: 11}); err != nil || len(outages) == 0 {
		t.Errorf("the health query misses an outage: %v", err)
	}
	got := quantities{}
	summary, err := m.Usage(t.Context(), window, nil, func(row *series.Row) error {
		got[strings.TrimSpace(row.String()+" "+row.Class)] = new(big.Rat).Quo(row.Total.Rat(), m.SumPerUnit().Rat())
		return nil
	})
	must(t, err)
	return got, summary
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
