package install

import (
	"errors"
	"io"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestSelectDatabase(t *testing.T) {
	c := apitest.NewServer(t).Client(t) // Any Subscription in the cluster counts.
	object := metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: postgresName}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	choose := func(d Database, confirmed bool) error {
		return SelectDatabase(t.Context(), c, Selection{Namespace: object.Namespace, Database: d, Confirmed: confirmed}, io.Discard)
	}
	refused := func(d Database, cause string) {
		t.Helper()
		err := choose(d, false)
		if !errors.Is(err, ErrUnconfirmedSwitch) || !strings.Contains(err.Error(), cause) || !strings.HasSuffix(err.Error(), "database.switchTo="+string(d)) {
			t.Errorf("selecting %s: got %v, want a refusal because %s", d, err, cause)
		}
	}
	password := func() string {
		secret := &corev1.Secret{ObjectMeta: object}
		must(c.Get(t.Context(), client.ObjectKeyFromObject(secret), secret))
		return string(secret.Data["password"])
	}

	must(choose(ExternalDatabase, false))
	must(choose(ChartDatabase, false))
	first := password()
	subscription := &v1alpha1.Subscription{ObjectMeta: object}
	subscription.Spec.OfferingRef = v1alpha1.ObjectReference{Namespace: "a", Name: "b"}
	must(c.Create(t.Context(), subscription))
	refused(ChartDatabase, "is gone")

	must(c.Create(t.Context(), &corev1.PersistentVolumeClaim{ObjectMeta: object, Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
	}}))
	must(choose(ChartDatabase, false))
	refused(ExternalDatabase, "changes to false")
	must(choose(ExternalDatabase, true))
	must(choose(ExternalDatabase, false))
	refused(ChartDatabase, "changes to true") // The volume lacks what was billed since.
	must(choose(ChartDatabase, true))
	if last := password(); last != first || len(first) < 20 {
		t.Errorf("the password has changed or is short: %d and %d characters", len(first), len(last))
	}

	must(c.Delete(t.Context(), &corev1.Secret{ObjectMeta: object})) // As in a release that has never had the chart's database.
	must(choose(ExternalDatabase, false))
	refused(ChartDatabase, "changes to true")
}
