package badinput

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/go-logr/logr"
	rbacv1 "k8s.io/api/rbac/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	billingcontroller "github.com/provider-finops/provider-finops/internal/controller/billing"
	"github.com/provider-finops/provider-finops/internal/controller/billing/costjob"
	"github.com/provider-finops/provider-finops/internal/controller/billing/opencost"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(apitest.Main(m))
}

// fixture is an API server with the webhooks and all controllers. The controllers
// have no RBAC permissions for StatefulSets.
type fixture struct {
	client.Client

	t        *testing.T
	db       pgtest.DB // Shared; each test case uses its own cluster ID.
	clusters int
}

// newClusterID returns an unused cluster ID.
func (f *fixture) newClusterID() string {
	f.clusters++
	return fmt.Sprintf("cluster-%d", f.clusters)
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{Client: apitest.Client(t), t: t, db: pgtest.Database(t)}
	endpoint := apitest.NewWebhookEndpoint(t)
	f.grantRBAC()
	f.startManager(endpoint)
	f.installWebhooks(endpoint)
	return f
}

const controllerName = "controller"

// grantRBAC binds a ClusterRole to the controllers' user.
func (f *fixture) grantRBAC() {
	f.t.Helper()
	all := []string{"*"}
	role := &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: controllerName}, Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{"finops.stakater.com", "", "batch", "apiextensions.k8s.io"}, Resources: all, Verbs: all},
		{APIGroups: []string{"apps"}, Resources: []string{"deployments"}, Verbs: all},
	}}
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: controllerName},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: controllerName, APIGroup: rbacv1.GroupName}},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: controllerName},
	}
	for _, o := range []client.Object{role, binding} {
		if err := f.Create(f.t.Context(), o); err != nil {
			f.t.Fatal(err)
		}
	}
}

// startManager runs the controllers and the webhooks.
func (f *fixture) startManager(endpoint apitest.WebhookEndpoint) {
	f.t.Helper()
	mgr, _ := apitest.ManagerAs(f.t, controllerName, endpoint.Serve)
	o := reconciler.Options{Logger: logging.NewNopLogger(), Clock: clock.RealClock{}, Poll: time.Hour, MaxConcurrentReconciles: 4, Limiter: ratelimiter.NewGlobal(1000)}
	err := errors.Join(
		billingcontroller.Setup(mgr, o, billingcontroller.Settings{
			OpenCost: opencost.Installation{Namespace: metav1.NamespaceDefault, Deployment: "opencost"},
			CostJob:  costjob.Settings{Image: "provider-finops:v1", PostgresDSN: "postgres://db", OpenCostURL: "http://opencost:9003", ClusterID: "default"},
		}),
		billingwebhook.Setup(mgr, billingwebhook.Settings{}))
	if err != nil {
		f.t.Fatal(err)
	}
	apitest.Run(f.t, mgr)
}

// installWebhooks registers the webhooks and waits until the API server calls
// them.
func (f *fixture) installWebhooks(endpoint apitest.WebhookEndpoint) {
	f.t.Helper()
	endpoint.Install(f.t, f)
	probe := fmt.Sprintf(subscription, "probe", "any") + "  parent: {subscriptionRef: {name: probe, namespace: default}}\n"
	apitest.Eventually(f.t, "the webhooks to take effect", func(ctx context.Context) error {
		err := f.Create(ctx, parseManifest(f.t, metav1.NamespaceDefault, probe), client.DryRunAll)
		if !strings.Contains(fmt.Sprint(err), "names itself as its parent") {
			return fmt.Errorf("the webhook did not reject the probe: %w", err)
		}
		return nil
	})
}

// rejectionMessage returns the field errors of a validation failure, or else the
// whole message.
func rejectionMessage(err error) string {
	var status kerrors.APIStatus
	if !errors.As(err, &status) {
		return fmt.Sprint(err)
	}
	s := status.Status()
	if s.Reason != metav1.StatusReasonInvalid || s.Details == nil {
		return s.Message
	}
	lines := make([]string, 0, len(s.Details.Causes))
	for _, c := range s.Details.Causes {
		lines = append(lines, c.Field+": "+c.Message)
	}
	return normalize(strings.Join(lines, "\n"))
}
