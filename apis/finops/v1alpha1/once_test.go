package v1alpha1_test

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// TestWrittenOnce checks that no client can change a Subscription's activatedAt,
// deactivatedAt or compatibilityRoot once set. compatibilityRoot identifies its
// family, the tree of parent and child Subscriptions that it belongs to.
func TestWrittenOnce(t *testing.T) {
	c := apitest.Client(t)
	const early, late = "2026-04-01T09:00:00Z", "2026-04-01T10:00:00Z"
	populated := map[string]any{"activatedAt": early, "deactivatedAt": late, "compatibilityRoot": "a"}
	withField := func(field string, value any) map[string]any {
		status := maps.Clone(populated)
		if status[field] = value; value == nil {
			delete(status, field)
		}
		return status
	}

	cases := map[string]struct {
		reason string
		before map[string]any
		after  map[string]any
		want   string
	}{
		"InitialWrite":        {reason: "Unset fields can be set.", after: populated},
		"SeparateUpdates":     {reason: "The fields can be set in separate updates.", before: map[string]any{"activatedAt": early}, after: populated},
		"OtherFieldChanged":   {reason: "Other status fields remain mutable.", before: populated, after: withField("ready", "False")},
		"ActivationChanged":   {reason: "All charges depend on the activation time.", before: populated, after: withField("activatedAt", late), want: "status.activatedAt is written once"},
		"ActivationCleared":   {reason: "Clearing it would restart billing.", before: populated, after: withField("activatedAt", nil), want: "status.activatedAt is written once"},
		"DeactivationChanged": {reason: "Final charges depend on the deactivation time.", before: populated, after: withField("deactivatedAt", "2026-04-01T11:00:00Z"), want: "status.deactivatedAt is written once"},
		"DeactivationCleared": {reason: "Deactivation is permanent.", before: populated, after: withField("deactivatedAt", nil), want: "status.deactivatedAt is written once"},
		"RootChanged":         {reason: "The family is immutable.", before: populated, after: withField("compatibilityRoot", "b"), want: "status.compatibilityRoot is written once"},
		"AllCleared":          {reason: "Removing the whole status is rejected too.", before: populated, after: nil, want: "status.activatedAt is written once"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			u := object(t, apitest.Namespace(t, c), subscription)
			if err := c.Create(context.Background(), u); err != nil {
				t.Fatal(err)
			}
			set := func(status map[string]any) error {
				if status == nil {
					unstructured.RemoveNestedField(u.Object, "status")
				} else {
					u.Object["status"] = status
				}
				return c.Status().Update(context.Background(), u)
			}
			if tc.before != nil {
				if err := set(tc.before); err != nil {
					t.Fatal(err)
				}
			}
			want := rejection{}
			if tc.want != "" {
				want = rejection{"<nil>", tc.want}
			}
			assertRejected(t, tc.reason, set(tc.after), want)
		})
	}
}

// TestTimestampValidation checks that unusable timestamps are rejected, since write-once
// fields cannot be corrected. Go serializes the zero time as null, which would
// fail later status updates, and PostgreSQL cannot store every year.
//
// A timestamp that Go cannot parse would break every List call of the controller
// and the charge collector.
func TestTimestampValidation(t *testing.T) {
	c := apitest.Client(t)
	const outOfRange = "must be a time from 1970 to 9998"
	cases := map[string]struct {
		reason string
		time   string
		want   string
	}{
		"Now":           {reason: "An ordinary time is accepted.", time: "2026-04-01T09:00:00Z"},
		"UnixEpoch":     {reason: "The Unix epoch is accepted.", time: "1970-01-01T00:00:00Z"},
		"ZeroTime":      {reason: "Go's zero time means unset.", time: "0001-01-01T00:00:00Z", want: outOfRange},
		"YearZero":      {reason: "There is no year 0.", time: "0000-01-01T00:00:00Z", want: outOfRange},
		"FiveDigitYear": {reason: "In UTC it is a year of five digits.", time: "9999-12-31T23:00:00-02:00", want: outOfRange},
		"LowerCase":     {reason: "RFC 3339 allows lower case, but Go cannot parse it.", time: "2026-04-01t09:00:00z", want: outOfRange},
		"Fraction":      {reason: "The date-time format accepts any character as the decimal point.", time: "2026-04-01T09:00:00x5Z", want: outOfRange},
	}
	for name, tc := range cases {
		for _, field := range []string{"activatedAt", "deactivatedAt", "conditions"} {
			t.Run(name+"/"+field, func(t *testing.T) {
				u := object(t, apitest.Namespace(t, c), subscription)
				if err := c.Create(context.Background(), u); err != nil {
					t.Fatal(err)
				}
				want := rejection{}
				if tc.want != "" {
					want = rejection{"status." + field, tc.want}
				}
				u.Object["status"] = map[string]any{field: tc.time}
				if field == "conditions" {
					if name == "FiveDigitYear" {
						return // Parseable, and not used for billing.
					}
					u.Object["status"] = map[string]any{field: []any{map[string]any{
						"type": "Ready", "status": "True", "reason": "Tried", "message": "", "lastTransitionTime": tc.time,
					}}}
					want.message = strings.Replace(want.message, outOfRange, "must be of times from 1970 on", 1)
				}
				assertRejected(t, tc.reason, c.Status().Update(context.Background(), u), want)
			})
		}
	}
}

// TestEveryTimestampHasRule checks that every date-time field has a CEL rule.
func TestEveryTimestampHasRule(t *testing.T) {
	root, err := apitest.Root()
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(root, "package", "crds", "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("want CRDs, got %v, %v", files, err)
	}
	times := 0
	var walk func(path string, s apiextensionsv1.JSONSchemaProps, rules string)
	walk = func(path string, s apiextensionsv1.JSONSchemaProps, rules string) {
		for _, r := range s.XValidations {
			rules += r.Rule + "\n"
		}
		if s.Format == "date-time" {
			times++
			if len(s.XValidations) == 0 && !strings.Contains(rules, "c."+path[strings.LastIndex(path, ".")+1:]) {
				t.Errorf("no CEL rule validates %s", path)
			}
		}
		for name, p := range s.Properties {
			walk(path+"."+name, p, rules)
		}
		if s.Items != nil {
			walk(path+"[]", *s.Items.Schema, rules)
		}
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var crd apiextensionsv1.CustomResourceDefinition
		if err := yaml.Unmarshal(text, &crd); err != nil {
			t.Fatal(err)
		}
		walk(crd.Spec.Names.Kind, *crd.Spec.Versions[0].Schema.OpenAPIV3Schema, "")
	}
	if times < 14 {
		t.Errorf("found only %d date-time fields", times)
	}
}
