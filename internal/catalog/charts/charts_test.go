package charts

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/cache"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/internal/catalog/charts/engine"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

func TestMain(m *testing.M) {
	Serve(engine.Inspect)
	m.Run()
}

func chartOf(t *testing.T, files map[string]string, values ...string) images.Chart {
	all := artifact.Files{"app/Chart.yaml": []byte("{apiVersion: v2, name: app, version: 1.0.0}")}
	for name, text := range files {
		all["app/"+name] = []byte(text)
	}
	archive, err := artifact.Tar(all)
	check.OK(t, err)
	return images.Chart{Archive: archive, ReleaseName: "web", Values: values}
}

func pod(name, hook, image string) string {
	annotations := "{}"
	if hook != "" {
		annotations = fmt.Sprintf("{helm.sh/hook: %q}", hook)
	}
	return fmt.Sprintf("{apiVersion: v1, kind: Pod, metadata: {name: %s, annotations: %s}, spec: {containers: [{name: c, image: '%s'}]}}\n", name, annotations, image)
}

func inspect(t *testing.T, chart images.Chart) images.Report {
	report, err := NewRunner(os.Executable).Inspect(t.Context(), chart)
	check.OK(t, err)
	return report
}

func TestImagesOfAChart(t *testing.T) {
	report := inspect(t, chartOf(t, map[string]string{
		"Chart.yaml":                    "{apiVersion: v2, name: app, version: 1.0.0, dependencies: [{name: sub, version: 1.0.0}, {name: idle, version: 1.0.0, condition: idle.enabled}]}",
		"values.yaml":                   "{image: {name: default, tag: default}, idle: {enabled: true}}",
		"templates/NOTES.txt":           "not: [yaml",
		"templates/a.yaml":              pod("a", "", "{{ .Values.image.name }}:{{ .Values.image.tag }}") + "---\n" + pod("test", "test", "test"),
		"templates/b.yaml":              "{apiVersion: v1, kind: List, items: [" + pod("listed", "", "{{ .Release.Name }}") + "]}",
		"templates/c.yaml":              "{{ if .Release.IsUpgrade }}" + pod("migrate", "pre-upgrade,test", "migrate") + "{{ end }}",
		"templates/d.yaml":              `{{ if .Capabilities.APIVersions.Has "example.com/v1" }}` + pod("extra", "", "extra") + "{{ end }}",
		"templates/e.yaml":              `{{ if .Capabilities.APIVersions.Has "apps/v1/Deployment" }}` + pod("usual", "", "usual") + "{{ end }}",
		"crds/f.yaml":                   pod("stowaway", "", "stowaway"),
		"charts/sub/Chart.yaml":         "{apiVersion: v2, name: sub, version: 1.0.0}",
		"charts/sub/templates/pod.yaml": pod("sub", "", "{{ .Values.image }}"),
		"charts/idle/Chart.yaml":        "{apiVersion: v2, name: idle, version: 1.0.0}",
		"charts/idle/templates/p.yaml":  pod("idle", "", "idle"),
	}, "{image: {name: component, tag: component}, sub: {image: inner}}", `{"image": {"tag": "release"}, "idle": {"enabled": false}}`))
	var got []string
	for _, u := range report.Uses {
		got = append(got, u.Image+map[bool]string{true: " hook"}[u.Hook]+map[bool]string{true: " fixed"}[u.Fixed]+map[bool]string{true: " optional"}[u.Optional])
	}
	check.Equal(t, report.Error, "")
	check.Equal(t, got, []string{"inner", "component:release", "web", "usual", "stowaway fixed", "migrate hook", "extra optional"})
}

func TestChartsReachNothing(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the schema's reference was followed") }))
	defer server.Close()
	file := t.TempDir() + "/schema.json"
	check.OK(t, os.WriteFile(file, []byte("false"), 0o600))
	report := inspect(t, chartOf(t, map[string]string{
		"values.schema.json": fmt.Sprintf(`{"allOf": [{"$ref": %q}, {"$ref": "file://%s"}]}`, server.URL, file),
		"templates/a.yaml":   pod("a", "", `a{{ getHostByName "localhost" }}{{ .Files.Get "`+file+`" }}{{ len (lookup "v1" "Secret" "" "") }}`),
	}))
	check.Equal(t, report, images.Report{Uses: []images.Use{{Object: "Pod a", Container: "container c", Image: "a0", Pulls: "a0"}}})
}

func TestBadCharts(t *testing.T) {
	for template, want := range map[string]string{
		`{{ env "HOME" }}`:                      `function "env" not defined`,
		`{{ required "set a host" .Values.a }}`: "set a host",
		`a: [`:                                  "templates/a.yaml",
		`{{ repeat 34000000 " " }}`:             "limit of 32 MiB",
		`{{ len (repeat 2000000000 "a") }}`:     "limit of 384 MiB",
		`{{ $a := dict }}{{ set $a "a" $a }}`:   "limit of 384 MiB",
		`{apiVersion: v1, kind: Service, metadata: {name: {{ repeat 64 "a" }} }}`: "spec.releaseName",
	} {
		if report := inspect(t, chartOf(t, map[string]string{"templates/a.yaml": template})); !strings.Contains(report.Error, want) {
			t.Errorf("%s: got %q, want %q", template, report.Error, want)
		}
	}
}

func TestArchiveBombInASubchart(t *testing.T) {
	var bomb bytes.Buffer
	plain, err := gzip.NewReader(bytes.NewReader(chartOf(t, map[string]string{"zeros": strings.Repeat("0", 6<<20)}).Archive))
	check.OK(t, err)
	packer := gzip.NewWriter(&bomb)
	_, err = bufio.NewReader(plain).WriteTo(packer)
	check.OK(t, errors.Join(err, packer.Close()))
	if report := inspect(t, chartOf(t, map[string]string{"charts/sub.tgz": bomb.String()})); !strings.Contains(report.Error, "larger than the maximum") {
		t.Errorf("got %q", report.Error)
	}
}

func TestEndlessTemplateIsStopped(t *testing.T) {
	starts, clock := 0, clocktesting.NewFakeClock(time.Unix(1, 0))
	r := NewRunner(func() (string, error) {
		starts++
		return os.Executable()
	})
	r.timeout, r.timeouts = 300*time.Millisecond, cache.NewExpiringWithClock(clock)
	chart := chartOf(t, map[string]string{"templates/a.yaml": "{{ range 9000000000000000 }}{{ end }}"})
	for i, want := range []int{1, 1, 2} {
		chart.Declared = images.Set{{Mirror: fmt.Sprint("site", i)}}
		_, err := r.Inspect(t.Context(), chart)
		check.Equal(t, []any{errors.Is(err, ErrTimeout), starts}, []any{true, want})
		clock.Step(3 * time.Minute)
	}
}

func TestChartVersionHasTheDigest(t *testing.T) {
	chart := chartOf(t, map[string]string{"templates/a.yaml": pod("a", "", "up.example/app:{{ .Chart.Version }}")})
	chart.Digest = "sha256:" + strings.Repeat("0123456789abcdef", 4)
	report, err := engine.Inspect(chart)
	check.OK(t, err)
	faults, _ := images.Set{{Host: "up.example", Repository: "app", Tag: "1.0.0", Mirror: "up.example"}}.Verify(report)
	if len(faults) != 1 || !strings.Contains(faults[0].Message, `app:1.0.0+0123456789ab" has the digest`) || !strings.Contains(faults[0].Message, ".Chart.AppVersion") {
		t.Errorf("got %+v", faults)
	}
}

func TestErrorsQuoteNoValues(t *testing.T) {
	for _, c := range [][2]string{
		{`{{ tpl .Values.a . }}`, `hunter2 {{ .Values.b.c }}`},
		{`{{ tpl .Values.a . }}`, `x{{hunter2}}`},
		{`{{ if .Release.IsUpgrade }}{{ tpl .Values.a . }}{{ end }}`, `hunter2 {{`},
		{`{{ if .Capabilities.APIVersions.Has "a/v1" }}{{ tpl .Values.a . }}{{ end }}`, `hunter2 {{`},
		{`{{ range .Values.a }}{{ end }}`, `hunter2`},
		{`{{ fail (print "bad password " .Values.a) }}`, `hunter2`},
		{`a: {{ .Values.a }}`, `*hunter2`},
		{`a: {{ .Values.a }}`, `{{hunter2}}`},
	} {
		report, err := engine.Inspect(chartOf(t, map[string]string{"templates/a.yaml": c[0]}, fmt.Sprintf("a: %q", c[1])))
		check.OK(t, err)
		if text := fmt.Sprint(report); strings.Contains(text, "hunter2") || !strings.Contains(text, "templates/a.yaml") {
			t.Errorf("%q: got %s", c, text)
		}
	}
}

func TestChartThatNeedsSomeAPIs(t *testing.T) {
	has := func(api string) string { return `(.Capabilities.APIVersions.Has "` + api + `")` }
	report, err := engine.Inspect(chartOf(t, map[string]string{
		"templates/a.yaml": "{{ if not " + has("a/v1") + `}}{{ fail "no a" }}{{ end }}`,
		"templates/b.yaml": pod("b", "", "{{ if "+has("b/v1")+" }}special{{ else }}ordinary{{ end }}"),
		"templates/c.yaml": "{{ if not " + has("c/v1") + `}}{{ fail "no c" }}{{ end }}`,
	}))
	check.OK(t, err)
	check.Equal(t, report, images.Report{Uses: []images.Use{
		{Object: "Pod b", Container: "container c", Image: "ordinary", Pulls: "ordinary"},
		{Object: "Pod b", Container: "container c", Image: "special", Pulls: "special", Optional: true},
	}})
}

func TestReportsAreCachedAndFailuresAreNot(t *testing.T) {
	starts := 0
	r := NewRunner(func() (string, error) {
		if starts++; starts == 1 {
			return "", exec.ErrNotFound
		}
		return os.Executable()
	})
	for i, values := range []string{"a: 1", "a: 1", "a: 1", "a: 2"} {
		_, err := r.Inspect(t.Context(), chartOf(t, nil, values))
		check.Equal(t, err != nil, i == 0)
	}
	check.Equal(t, starts, 3)
}

func TestProviderDoesNotLinkHelm(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", "../../../cmd/provider", "../../../cmd/kubectl-finops").Output()
	check.OK(t, err)
	check.Equal(t, []bool{bytes.Contains(out, []byte("internal/catalog/charts\n")), bytes.Contains(out, []byte("helm.sh/"))}, []bool{true, false})
}
