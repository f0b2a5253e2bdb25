package v1alpha1_test

import (
	"context"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestMain(m *testing.M) { os.Exit(apitest.Main(m)) }

// Minimal valid manifests.
const (
	provider = `
apiVersion: finops.stakater.com/v1alpha1
kind: FinOpsProvider
metadata: {name: default}
spec:
  onpremoptions: {}
`
	priceBook = `
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: tariff-a}
spec:
  currency: EUR
  valuationMode: currency
`
	costJob = `
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: charges-hourly}
`
	offering = `
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: small-db-2026}
spec:
  pricing: {}
`
	subscription = `
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: team-blue-db}
spec:
  offeringRef: {name: small-db-2026, namespace: catalogue}
`
)

// A change sets the field at a dotted path, or removes it if there is no value.
type change struct {
	path  string
	value any
}

// absent as a value removes the field.
var absent any

// object parses a manifest, applies changes and sets the namespace of namespaced
// kinds.
func object(t *testing.T, namespace, manifest string, changes ...change) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(manifest), &u.Object); err != nil {
		t.Fatalf("cannot read manifest: %v", err)
	}
	if u.GetKind() != "FinOpsProvider" {
		u.SetNamespace(namespace)
	}
	apply(t, u, changes...)

	return u
}

func apply(t *testing.T, u *unstructured.Unstructured, changes ...change) {
	t.Helper()
	for _, c := range changes {
		path := strings.Split(c.path, ".")
		if c.value == absent {
			unstructured.RemoveNestedField(u.Object, path...)
			continue
		}
		if err := unstructured.SetNestedField(u.Object, c.value, path...); err != nil {
			t.Fatalf("cannot set %q: %v", c.path, err)
		}
	}
}

// A rejection is a validation error for one field. The zero value means accepted.
// The API server reports the field "<nil>" for a CEL rule on the whole object.
type rejection struct {
	field   string
	message string
}

// rejections extracts the field errors from an API error.
func rejections(t *testing.T, err error) []rejection {
	t.Helper()
	if err == nil {
		return nil
	}
	status, ok := err.(kerrors.APIStatus)
	if !ok || !kerrors.IsInvalid(err) || status.Status().Details == nil {
		t.Fatalf("want an Invalid error, got: %v", err)
	}
	var all []rejection
	for _, c := range status.Status().Details.Causes {
		all = append(all, rejection{field: c.Field, message: c.Message})
	}

	return all
}

// assertRejected checks that the field was rejected with a message ending in the
// expected text.
func assertRejected(t *testing.T, reason string, err error, want rejection) {
	t.Helper()
	if want == (rejection{}) {
		if err != nil {
			t.Errorf("\n%s\nthe API server rejected the object: %v", reason, err)
		}
		return
	}
	got := rejections(t, err)
	for _, r := range got {
		message := oldTooLong.ReplaceAllString(r.message, "may not be more than $1 bytes")
		if r.field == want.field && strings.HasSuffix(message, want.message) {
			return
		}
	}
	t.Errorf("\n%s\nrejections: -want, +got:\n%s", reason, cmp.Diff([]rejection{want}, got, cmp.AllowUnexported(rejection{})))
}

// oldTooLong is how Kubernetes 1.30 words a maxLength violation.
var oldTooLong = regexp.MustCompile(`may not be longer than (\d+)$`)

func dryRun(t *testing.T, c client.Client, u *unstructured.Unstructured) error {
	t.Helper()
	return c.Create(context.Background(), u, client.DryRunAll)
}
