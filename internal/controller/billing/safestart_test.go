package billing

import (
	"math"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/gate"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// TestControllerGroups checks that a missing kind blocks only the groups that
// need it, and that every kind is in a group.
func TestControllerGroups(t *testing.T) {
	all := controllerGroups(nil, reconciler.Options{}, Settings{}, nil)
	cases := map[string]struct {
		reason string
		absent string
		want   int // Groups that start.
	}{
		"FinOpsProvider": {reason: "Only its own controller needs it.", absent: "FinOpsProvider", want: len(all) - 1},
		"PriceBook":      {reason: "Its own controller and Offering pricing need it.", absent: "PriceBook", want: len(all) - 2},
		"CostJob":        {reason: "Its own controller, CustomMeters and Subscription release need it.", absent: "CostJob", want: len(all) - 3},
		"Offering":       {reason: "Its own group, CustomMeters and sets need it.", absent: "Offering", want: len(all) - 3},
		"CustomMeter":    {reason: "Its own controller, accounts and SharedCosts need it.", absent: "CustomMeter", want: len(all) - 3},
		"Subscription":   {reason: "Its own group and sets need it.", absent: "Subscription", want: len(all) - 2},
		"Nothing":        {reason: "All groups start if all kinds are served.", want: len(all)},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			started := 0
			for _, p := range all {
				if !strings.Contains(" "+strings.Join(kindNames(p.kinds), " ")+" ", " "+tc.absent+" ") {
					started++
				}
			}
			if diff := cmp.Diff(tc.want, started); diff != "" {
				t.Errorf("%s\ngroups that start: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
	for kind := range apitest.Scheme().KnownTypes(v1alpha1.GroupVersion) {
		if !apitest.Scheme().Recognizes(v1alpha1.GroupVersion.WithKind(kind + "List")) {
			continue // A list or an apimachinery type.
		}
		known := false
		for _, p := range all {
			known = known || strings.Contains(" "+strings.Join(kindNames(p.kinds), " ")+" ", " "+kind+" ")
		}
		if !known {
			t.Errorf("kind %s is in no controller group", kind)
		}
	}
}

func TestServedGate(t *testing.T) {
	served := meta.NewDefaultRESTMapper(nil)
	served.Add(v1alpha1.SubscriptionGroupVersionKind, meta.RESTScopeNamespace)
	cases := map[string]struct {
		reason string
		kind   schema.GroupVersionKind
		ready  bool
		want   bool
	}{
		"Established": {reason: "An established CRD opens the gate.", kind: v1alpha1.OfferingGroupVersionKind, ready: true, want: true},
		"NotYet":      {reason: "A kind that is not served keeps the gate closed.", kind: v1alpha1.OfferingGroupVersionKind},
		"Terminating": {reason: "A terminating CRD opens the gate while it is served.", kind: v1alpha1.SubscriptionGroupVersionKind, want: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			opened := make(chan struct{})
			inner := new(gate.Gate[schema.GroupVersionKind])
			g := &servedGate{Gate: inner, mapper: served}
			g.Set(tc.kind, tc.ready)
			inner.Register(func() { close(opened) }, tc.kind)
			if tc.want {
				<-opened // A closed gate times out the test.
				return
			}
			select {
			case <-opened:
				t.Errorf("%s\nThe gate is open.", tc.reason)
			default:
			}
			if changed := inner.Set(tc.kind, true); !changed {
				t.Errorf("%s\nThe gate was open.", tc.reason)
			}
		})
	}
}

// slowMapper fails a fixed number of calls before it delegates.
type slowMapper struct {
	meta.RESTMapper

	calls, failures int
	busy            error // The error to return; nil means NoKindMatchError.
}

func (m *slowMapper) RESTMapping(kind schema.GroupKind, versions ...string) (*meta.RESTMapping, error) {
	m.calls++
	switch {
	case m.calls > m.failures:
		return m.RESTMapper.RESTMapping(kind, versions...)
	case m.busy != nil:
		return nil, m.busy
	}
	return nil, &meta.NoKindMatchError{GroupKind: kind, SearchedVersions: versions}
}

func TestWaitForDiscovery(t *testing.T) {
	served := meta.NewDefaultRESTMapper(nil)
	served.Add(v1alpha1.SubscriptionGroupVersionKind, meta.RESTScopeNamespace)
	busy := errors.New("the server is currently unable to handle the request")
	cases := map[string]struct {
		reason   string
		kind     schema.GroupVersionKind
		failures int
		busy     error
		want     string // Error substring; empty for success.
	}{
		"AtOnce":     {reason: "The kind is already listed.", kind: v1alpha1.SubscriptionGroupVersionKind},
		"Later":      {reason: "A missing kind is retried.", kind: v1alpha1.SubscriptionGroupVersionKind, failures: 3},
		"Busy":       {reason: "A discovery error is retried.", kind: v1alpha1.SubscriptionGroupVersionKind, failures: 3, busy: busy},
		"Never":      {reason: "The timeout error names the kind.", kind: v1alpha1.OfferingGroupVersionKind, want: "API discovery does not list Offering"},
		"AlwaysBusy": {reason: "A persistent discovery error is returned.", kind: v1alpha1.SubscriptionGroupVersionKind, failures: math.MaxInt, busy: busy, want: busy.Error()},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { // Fake time skips the one-minute timeout.
				mapper := &slowMapper{RESTMapper: served, failures: tc.failures, busy: tc.busy}
				err := waitForDiscovery(t.Context(), mapper, []schema.GroupVersionKind{tc.kind})
				if tc.want == "" && err != nil || tc.want != "" && (err == nil || !strings.Contains(err.Error(), tc.want)) {
					t.Errorf("%s\nwaitForDiscovery() = %v, want error containing %q", tc.reason, err, tc.want)
				}
			})
		})
	}
}

func TestTrimCRD(t *testing.T) {
	now := metav1.Now()
	full := &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{
			Name: "subscriptions.finops.stakater.com", UID: "u", ResourceVersion: "7", DeletionTimestamp: &now,
			Annotations: map[string]string{"long": strings.Repeat("x", 1000)},
		},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: "finops.stakater.com",
			Names: apiextensionsv1.CustomResourceDefinitionNames{Kind: "Subscription", Plural: "subscriptions"},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name: "v1alpha1", Served: true, Storage: true, Schema: &apiextensionsv1.CustomResourceValidation{},
			}},
		},
		Status: apiextensionsv1.CustomResourceDefinitionStatus{Conditions: []apiextensionsv1.CustomResourceDefinitionCondition{{Type: apiextensionsv1.Established, Status: apiextensionsv1.ConditionTrue}}},
	}
	want := &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{Name: "subscriptions.finops.stakater.com", UID: "u", ResourceVersion: "7", DeletionTimestamp: &now},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group:    "finops.stakater.com",
			Names:    apiextensionsv1.CustomResourceDefinitionNames{Kind: "Subscription"},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{Name: "v1alpha1", Served: true}},
		},
		Status: full.Status,
	}
	var other client.Object = &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "other"}}
	for name, tc := range map[string]struct{ in, want any }{
		"CRD":   {in: full, want: want},
		"Other": {in: other, want: other},
	} {
		got, err := TrimCRD(tc.in)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
