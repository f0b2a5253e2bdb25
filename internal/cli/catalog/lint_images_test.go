package catalog

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

func TestLintImages(t *testing.T) {
	const (
		web      = ", {name: web, type: ociImage, version: 1.0.0, access: {type: ociArtifact, imageReference: 'up.example/web:1'}}"
		template = ", {name: values, type: yaml, input: {type: utf8, text: 'image: {{ with .OCIResources.web }}{{ .Host }}/{{ .Repository }}@{{ .Digest }}{{ end }}'}," +
			" labels: [{name: opendefense.cloud/helm/values-for, value: main, signing: true}]}"
		chart, manifests = "helmChart, input: {type: helm, path: .}}", "kubernetesManifest, input: {type: file, path: templates/pod.yaml}}"
	)
	for name, c := range map[string]struct {
		resources, container, flags string
		exit                        int
		want                        string
	}{
		"declared":         {chart + web, "image: 'up.example/web:1'", "", 0, ""},
		"set by digest":    {chart + web + template, "image: '{{ .Values.image }}'", "", 0, ""},
		"undeclared":       {chart, "image: 'up.example/web:1'", "", 1, "L020"},
		"another tag":      {manifests + web, "image: 'up.example/web:2'", "", 1, "L020"},
		"excepted":         {manifests + web, "image: 'up.example/web:2'", "--image-exception up.example/web:2", 0, ""},
		"in a variable":    {manifests + web, "image: 'up.example/web:1', env: [{name: A, value: 'up.example/web:1'}]", "", 0, "L120"},
		"needs own values": {chart, `image: '{{ required "set it" .Values.image }}'`, "", 0, "L121"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			check.OK(t, os.Mkdir(filepath.Join(dir, "templates"), 0o700))
			for file, text := range map[string]string{
				"component-constructor.yaml": fmt.Sprintf("%sresources: [{name: main, type: %s]", app, c.resources),
				"Chart.yaml":                 "{apiVersion: v2, name: app, version: 1.0.0}",
				"templates/pod.yaml":         "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: a, " + c.container + "}]}}",
			} {
				check.OK(t, os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600))
			}
			check.Equal(t, shell{}.lintCodes(t, c.exit, dir+" "+c.flags), c.want)
		})
	}
}
