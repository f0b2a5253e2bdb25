package install

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/util/jsonpath"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

const (
	root       = "../../"
	chart      = root + "cluster/charts/provider-finops"
	deployment = "Deployment/finops-operator-controller-manager"
	webhooks   = "ValidatingWebhookConfiguration/finops-operator-validating-webhook-configuration"
)

// objects holds manifests by Kind/name.
type objects map[string]map[string]any

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal(t *testing.T, what string, want, got any) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s: -want, +got:\n%s", what, diff)
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	check(t, err)
	return string(text)
}

// run returns a program's stdout. The error has all of its output.
func run(program string, args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command(program, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%w\n%s%s", err, out, &stderr)
	}
	return string(out), nil
}

// helmDir is resolved once, because that takes longer than rendering the chart.
var helmDir = sync.OnceValues(func() (string, error) { return tooltest.Install(context.Background(), "helm") })

func helmTemplate(t *testing.T, flags ...string) (string, error) {
	t.Helper()
	args := []string{"template", "finops", chart, "--namespace=finops-operator-system", "--kube-version=1.30.0"}
	dir, err := helmDir()
	check(t, err)
	return run(filepath.Join(dir, "helm"), append(args, flags...)...)
}

func render(t *testing.T, flags ...string) objects {
	t.Helper()
	manifest, err := helmTemplate(t, flags...)
	check(t, err)
	return parse(t, manifest)
}

func kustomize(t *testing.T, dir string) string {
	t.Helper()
	manifest, err := run(filepath.Join(apitest.Assets(t), "kubectl"), "kustomize", root+dir)
	check(t, err)
	return manifest
}

func parse(t *testing.T, manifests ...string) objects {
	t.Helper()
	found := objects{}
	decoder := yaml.NewYAMLToJSONDecoder(strings.NewReader(strings.Join(manifests, "\n---\n")))
	for {
		var o unstructured.Unstructured
		err := decoder.Decode(&o.Object)
		if errors.Is(err, io.EOF) {
			return found
		}
		check(t, err)
		key := o.GetKind() + "/" + o.GetName()
		if found[key] != nil {
			t.Fatalf("%s is defined twice", key)
		}
		if len(o.Object) > 0 {
			found[key] = o.Object
		}
	}
}

// get evaluates a JSONPath template, as kubectl does. A missing object gives "absent".
func (o objects) get(t *testing.T, key, template string) string {
	t.Helper()
	if o[key] == nil {
		return "absent"
	}
	path := jsonpath.New(key).AllowMissingKeys(true)
	check(t, path.Parse(template))
	var out strings.Builder
	check(t, path.Execute(&out, o[key]))
	return out.String()
}

func toJSON(t *testing.T, value any) string {
	t.Helper()
	text, err := json.Marshal(value)
	check(t, err)
	return string(text)
}
