package billing_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

// TestStandby checks that a non-leader replica is ready and serves webhooks,
// because the Service routes to all replicas.
func TestStandby(t *testing.T) {
	c := apitest.Client(t)
	ns := apitest.Namespace(t, c)
	if err := c.Create(t.Context(), &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "lease"},
		Spec: coordinationv1.LeaseSpec{
			HolderIdentity: new("another replica"), LeaseDurationSeconds: new(int32(3600)),
			RenewTime: new(metav1.NewMicroTime(clock.RealClock{}.Now())),
		},
	}); err != nil {
		t.Fatal(err)
	}

	endpoint, probes := apitest.NewWebhookEndpoint(t), apitest.NewWebhookEndpoint(t).Address()
	mgr, _ := apitest.Manager(t, endpoint.Serve, func(o *ctrl.Options) {
		o.HealthProbeBindAddress = probes
		o.LeaderElection, o.LeaderElectionID, o.LeaderElectionNamespace = true, "lease", ns
	})
	if err := errors.Join(
		index.AddOfferings(t.Context(), index.Cluster(mgr.GetCache())),
		index.AddSubscriptions(t.Context(), index.Cluster(mgr.GetCache())),
		billingwebhook.Setup(mgr, billingwebhook.Settings{}),
	); err != nil {
		t.Fatal(err)
	}
	apitest.Run(t, mgr)
	apitest.Eventually(t, "a replica that is ready", func(ctx context.Context) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+probes+"/readyz", nil)
		if err != nil {
			return err
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		text, err := io.ReadAll(response.Body)
		if response.StatusCode != http.StatusOK {
			err = errors.Join(fmt.Errorf("got status %s: %s", response.Status, text), err)
		}
		return errors.Join(err, response.Body.Close())
	})

	f := install(t, endpoint)
	f.waitForWebhook(t, true)
	f.create(t, newOffering(f.ns, "vm"), newSubscription(f.ns, "s", "vm"))
	err := f.Delete(t.Context(), newOffering(f.ns, "vm"))
	if diff := cmp.Diff("DependentSubscriptionsExist", rejectionOf(err).Reason); diff != "" {
		t.Errorf("-want +got:\n%s\n%v", diff, err)
	}
}
