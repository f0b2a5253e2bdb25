package render

import (
	"fmt"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

const chartYAML = "{apiVersion: v2, name: app, version: 1.0.0, appVersion: 2}"

func chartOf(t testing.TB, metadata string) []byte {
	return tarOf(t, artifact.Files{"app/Chart.yaml": []byte(metadata), "app/charts/sub/Chart.yaml": nil})
}

func pushedChart(t testing.TB) *artifact.Artifact {
	chart, err := artifact.New(ocm.Blob{MediaType: chartConfigType, Data: []byte("{}")}, ocm.Blob{MediaType: ChartType, Data: chartOf(t, chartYAML)}, nil)
	check.OK(t, err)
	return chart
}

// layoutOf returns pushedChart as an OCI image layout.
func layoutOf(t testing.TB, separator string) artifact.Files {
	chart := pushedChart(t)
	files := artifact.Files{"index.json": fmt.Appendf(nil, `{"manifests":[{"mediaType":%q,"digest":%q}]}`, chart.Manifest.MediaType, chart.Digest())}
	for _, blob := range append(chart.Blobs, chart.Manifest) {
		files["blobs/sha256"+separator+blob.Describe().Digest.Encoded()] = blob.Data
	}
	return files
}

func TestHelmOfTheFirstRenderer(t *testing.T) {
	in, _ := local(entry.Helm, nil)
	in.Renderer = FirstRenderer
	in.Entrypoint.LocalBlob, in.Entrypoint.Reference = false, "registry/app@"+someDigest
	in.Helm = Helm{Access: artifact.Access{Insecure: true, PullSecret: "pull", CertSecret: "ca"}, ValuesTemplate: "image: a"}
	in.Values = []byte(`{"replicas": 2.0, "debug": "on", "probe": null}`)
	_, files := mustRender(t, in, Source{})
	got := string(files["helmrelease.yaml"]) + string(files["ocirepository.yaml"]) + string(files["values.yaml"])
	check.Equal(t, strings.ReplaceAll(got, "opendefense-cloud-cert-manager-6363cddd", "NAME"), `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: NAME
spec:
  chartRef:
    kind: OCIRepository
    name: NAME-aaaaaaaa
  install:
    remediation:
      retries: 3
  interval: "10m"
  releaseName: NAME
  upgrade:
    remediation:
      retries: 3
  values:
    debug: "on"
    probe: null
    replicas: 2
  valuesFrom:
  - kind: ConfigMap
    name: NAME-2413bd72
apiVersion: source.toolkit.fluxcd.io/v1
kind: OCIRepository
metadata:
  name: NAME-aaaaaaaa
spec:
  certSecretRef:
    name: ca
  insecure: true
  interval: "10m"
  layerSelector:
    mediaType: application/vnd.cncf.helm.chart.content.v1.tar+gzip
    operation: copy
  ref:
    digest: `+someDigest+`
  secretRef:
    name: pull
  url: oci://registry/app
apiVersion: v1
data:
  values.yaml: "image: a"
kind: ConfigMap
metadata:
  name: NAME-2413bd72
`)
}

// The hashes are from sha256sum.
func TestReleaseName(t *testing.T) {
	check.Equal(t, ReleaseName("github.com/kubernetes/ingress-nginx"), "ingress-nginx-1cb269")
	check.Equal(t, ReleaseName("example.com/3scale"), "scale-76f36b")
	check.Equal(t, len(ReleaseName(strings.Repeat("a", 255))), 31)
}

func TestLocalCharts(t *testing.T) {
	out, err := Render(local(entry.Helm, chartOf(t, chartYAML)))
	check.OK(t, err)
	check.Equal(t, string(out.Chart.Blobs[0].Data), `{"apiVersion":"v2","appVersion":"2","name":"app","version":"1.0.0"}`)
	check.Equal(t, out.Chart.Blobs[1], ocm.Blob{MediaType: ChartType, Data: chartOf(t, chartYAML)})

	for _, separator := range []string{".", "/"} {
		in, source := local(entry.Helm, tarOf(t, layoutOf(t, separator)))
		out, files := mustRender(t, in, source)
		check.Equal(t, out.Chart, pushedChart(t))
		if got := string(files["ocirepository.yaml"]); !strings.HasSuffix(got, "digest: "+out.Chart.Digest()+"\n  url: oci://registry/charts/app\n") {
			t.Errorf("the source does not refer to the copy:\n%s", got)
		}
	}
}

func TestBadCharts(t *testing.T) {
	corrupt := layoutOf(t, "/")
	corrupt[corrupt.Names()[0]] = []byte("other")
	for want, content := range map[string][]byte{
		"not a valid tar":               []byte("text"),
		"create it with helm package":   tarOf(t, artifact.Files{"Chart.yaml": []byte(chartYAML)}),
		"name and version are required": chartOf(t, "name: a"),
		"does not match its digest":     tarOf(t, corrupt),
		"must list one manifest":        tarOf(t, artifact.Files{"index.json": []byte("{}")}),
	} {
		_, err := Render(local(entry.Helm, content))
		check.Want(t, err, Failed, want)
	}
}

func TestValuesTemplateOutput(t *testing.T) {
	in, source := local(entry.Helm, chartOf(t, chartYAML))
	in.Helm.ValuesTemplate = strings.Repeat(" ", 256<<10)
	mustRender(t, in, source)
	for _, output := range []string{"a: [", "- a", in.Helm.ValuesTemplate + " "} {
		in.Helm.ValuesTemplate = output
		_, err := Render(in, source)
		check.Want(t, err, Failed, "output of the values template")
	}
}
