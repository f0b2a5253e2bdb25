package provider

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	solarv1alpha1 "github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	catalogwebhook "github.com/provider-finops/provider-finops/internal/webhook/catalog"
)

// TestCatalogMode starts the process before its CRDs exist, and without a database.
func TestCatalogMode(t *testing.T) {
	kubeconfig := apitest.NewServer(t).Kubeconfig(t, "catalog")
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	noError(t, err)
	endpoint := apitest.NewWebhookEndpoint(t)
	start := func() *process {
		return launch(t, []string{runMainEnv + "=yes", "KUBECONFIG=" + kubeconfig, "POD_NAMESPACE=default"},
			"--mode=catalog", "--settle=0s", "--poll=1s", "--health-probe-bind-address=0", "--metrics-bind-address=0",
			"--webhook-bind-address="+endpoint.Address(), "--webhook-cert-path="+endpoint.LocalServingCertDir)
	}
	running := start()
	noError(t, catalogapitest.InstallCRDs(config))
	admin := catalogClient(t, config, "")

	app, ingress := catalogVersion("app", solarv1alpha1.ComponentLayerApplication), catalogVersion("ingress", solarv1alpha1.ComponentLayerInfrastructure)
	catalogapitest.Create(t, admin, app, ingress)
	catalogapitest.WaitCondition(t, admin, app, solarv1alpha1.TypeReady, metav1.ConditionTrue, solarv1alpha1.ReasonNoDependencies)

	t.Run("layer permission", func(t *testing.T) { checkLayerPermission(t, config, endpoint) })

	t.Run("another server owns the API group", func(t *testing.T) {
		apiService := &unstructured.Unstructured{}
		apiService.SetAPIVersion("apiregistration.k8s.io/v1")
		apiService.SetKind("APIService")
		apiService.SetName("v1alpha1.solar.opendefense.cloud")
		// The Service does not exist. Without the label, Kubernetes leaves the APIService alone.
		noError(t, admin.Patch(t.Context(), apiService, client.RawPatch("application/merge-patch+json", []byte(`{
			"metadata": {"labels": {"kube-aggregator.kubernetes.io/automanaged": null}},
			"spec": {"service": {"namespace": "solar", "name": "upstream"}}}`))))
		wantExit := func(p *process) {
			if code := p.exitCode(); code == 0 || !strings.Contains(p.output.String(), "points to Service solar/upstream") {
				t.Errorf("got exit code %d, want a failure that names the Service:\n%s", code, &p.output)
			}
		}
		wantExit(running)
		wantExit(start())
	})
}

func checkLayerPermission(t *testing.T, config *rest.Config, endpoint apitest.WebhookEndpoint) {
	t.Helper()
	root, err := apitest.Root()
	noError(t, err)
	text, err := os.ReadFile(filepath.Join(root, "package-solar", "webhookconfigurations", "solar.opendefense.cloud.yaml"))
	noError(t, err)
	hook := &admissionregistrationv1.ValidatingWebhookConfiguration{}
	noError(t, yaml.UnmarshalStrict(text, hook))
	hook.Webhooks[0].ClientConfig = admissionregistrationv1.WebhookClientConfig{URL: new("https://" + endpoint.Address() + catalogwebhook.Path), CABundle: endpoint.LocalServingCAData}

	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: "default", Name: name} }
	admin, developer := catalogClient(t, config, ""), catalogClient(t, config, "developer")
	catalogapitest.Create(t, admin, hook,
		&rbacv1.Role{ObjectMeta: named("editor"), Rules: []rbacv1.PolicyRule{
			{APIGroups: []string{solarv1alpha1.Group}, Resources: []string{"releases", "profiles"}, Verbs: []string{"*"}},
		}},
		&rbacv1.RoleBinding{ObjectMeta: named("editor"), RoleRef: rbacv1.RoleRef{Kind: "Role", Name: "editor"}, Subjects: []rbacv1.Subject{{Kind: "User", Name: "developer"}}})

	release := func(name, version string) *solarv1alpha1.Release {
		r := &solarv1alpha1.Release{ObjectMeta: named(name)}
		r.Spec.ComponentVersionRef.Name = version
		return r
	}
	denied := func(err error) bool { return err != nil && strings.Contains(err.Error(), `needs verb "use"`) }
	apitest.Eventually(t, "the webhook to deny an infrastructure Release", func(ctx context.Context) error {
		if err := developer.Create(ctx, release("denied", "ingress"), client.DryRunAll); !denied(err) {
			return fmt.Errorf("got %v", err) //nolint:errorlint // It may be nil.
		}
		return nil
	})

	own, platform := release("own", "app"), release("platform", "ingress")
	catalogapitest.Create(t, developer, own)
	catalogapitest.Create(t, admin, platform)
	patch := func(r *solarv1alpha1.Release, spec string) error {
		return developer.Patch(t.Context(), r, client.RawPatch("application/merge-patch+json", []byte(`{"spec": `+spec+`}`)))
	}
	if err := patch(own, `{"componentVersionRef": {"name": "ingress"}}`); !denied(err) {
		t.Errorf("changing a Release to an infrastructure version: got %v, want a denial", err)
	}
	noError(t, patch(platform, `{"componentVersionRef": {"name": "ingress", "namespace": "default"}}`)) // The same version.

	profile := &solarv1alpha1.Profile{ObjectMeta: named("everywhere")}
	profile.Spec.ReleaseRef.Name = platform.Name
	if err := developer.Create(t.Context(), profile); !denied(err) {
		t.Errorf("a Profile for an infrastructure Release: got %v, want a denial", err)
	}
}

func catalogVersion(name string, l solarv1alpha1.ComponentLayer) *solarv1alpha1.ComponentVersion {
	cv := &solarv1alpha1.ComponentVersion{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name}}
	cv.Spec.ComponentRef.Name, cv.Spec.Tag, cv.Spec.Layer = name, "1.0.0", l
	return cv
}

// catalogClient returns a client that impersonates user, unless that is empty.
func catalogClient(t *testing.T, config *rest.Config, user string) client.Client {
	t.Helper()
	config = rest.CopyConfig(config)
	config.Impersonate.UserName = user
	c, err := client.New(config, client.Options{Scheme: catalogapitest.Scheme()})
	noError(t, err)
	return c
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
