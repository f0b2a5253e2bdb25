package admission

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// The requesters. All test objects are in the namespace beta; acme belongs to
// another tenant.
const (
	tenant   = "tenant"   // Edits Subscriptions in beta and beta-0; reads beta and beta-0 to beta-8.
	editor   = "editor"   // Only edits Subscriptions in beta.
	owner    = "owner"    // Has cluster-admin, bound in beta only.
	auditor  = "auditor"  // Edits Subscriptions in beta and reads all namespaces.
	platform = "platform" // Edits Subscriptions in beta and has the platform role.
	admin    = ""         // The cluster administrator.

	controller          = "system:serviceaccount:finops-operator-system:finops-operator-controller-manager"
	chargeRunner        = "system:serviceaccount:finops-operator-system:finops-operator-charge-runner"
	garbageCollector    = "system:serviceaccount:kube-system:generic-garbage-collector"
	namespaceController = "system:serviceaccount:kube-system:namespace-controller"
)

// allowed is the expectation of a request that must succeed.
const allowed = ""

func TestMain(m *testing.M) {
	log.SetLogger(logr.Discard())
	os.Exit(apitest.Main(m))
}

// TestPolicies installs the manifests once for all groups of test cases.
func TestPolicies(t *testing.T) {
	install(t)
	t.Run("Create", testCreate)
	t.Run("Update", testUpdate)
	t.Run("LargeUpdate", testLargeUpdate)
	t.Run("Quantities", testQuantities)
	t.Run("CustomMeters", testCustomMeters)
	t.Run("Deletion", testDeletion)
	t.Run("Status", testStatus)
	t.Run("NamespaceLabel", testNamespaceLabel)
	t.Run("AccountsAndSets", testAccountsAndSets)
	t.Run("PricesAndCollectors", testPricesAndCollectors)
	t.Run("ExistingPricesAndCollectors", testExistingPricesAndCollectors)
	t.Run("FinOpsProvider", testFinOpsProvider)
	t.Run("LegacyReferences", testLegacyReferences)
	t.Run("ExampleTenant", testExampleTenant)
	t.Run("TypeChecking", testTypeChecking)
}

func install(t *testing.T) {
	kubectl := apitest.Kubectl(t)
	for _, command := range []string{
		"apply -f testdata/cluster.yaml",
		"apply --server-side --force-conflicts -k ../../cluster/install",
		"delete validatingwebhookconfigurations --all", // No controller serves them here.
		"apply -k ../../cluster/install/tenant-isolation",
		"apply -f ../../examples/tenant/policy.yaml",
	} {
		_, err := kubectl("", strings.Fields(command)...)
		must(t, err)
	}

	const editorRole = "finops-operator-subscription-editor-role"
	c := apitest.Client(t)
	for i := range 9 {
		name := fmt.Sprint("beta-", i)
		must(t, client.IgnoreAlreadyExists(c.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})))
		bind(t, c, tenant, "reader", name)
	}
	for _, user := range []string{tenant, editor, auditor, platform} {
		bind(t, c, user, editorRole, "beta")
	}
	bind(t, c, tenant, "reader", "beta")
	bind(t, c, tenant, editorRole, "beta-0")
	bind(t, c, owner, "cluster-admin", "beta")
	bind(t, c, auditor, "reader", metav1.NamespaceAll)
	bind(t, c, platform, "finops-operator-subscription-platform-role", metav1.NamespaceAll)

	awaitPolicies(t)
}

// bind grants a ClusterRole in a namespace or in all, and waits until it applies.
func bind(t *testing.T, c client.Client, user, role, namespace string) {
	meta := metav1.ObjectMeta{GenerateName: user + "-", Namespace: namespace}
	subjects, ref := []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: user}}, rbacv1.RoleRef{Kind: "ClusterRole", Name: role}
	if namespace == metav1.NamespaceAll {
		must(t, c.Create(t.Context(), &rbacv1.ClusterRoleBinding{ObjectMeta: meta, Subjects: subjects, RoleRef: ref}))
	} else {
		must(t, c.Create(t.Context(), &rbacv1.RoleBinding{ObjectMeta: meta, Subjects: subjects, RoleRef: ref}))
	}

	var granted rbacv1.ClusterRole
	must(t, c.Get(t.Context(), client.ObjectKey{Name: role}, &granted))
	rule := granted.Rules[0]
	access := &authorizationv1.ResourceAttributes{Namespace: namespace, Group: rule.APIGroups[0], Resource: rule.Resources[0], Verb: rule.Verbs[0]}
	apitest.Eventually(t, "the binding to apply", func(ctx context.Context) error {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{User: user, ResourceAttributes: access}}
		if err := c.Create(ctx, review); err != nil || review.Status.Allowed {
			return err
		}
		return fmt.Errorf("%s lacks %s", user, role)
	})
}

// awaitPolicies waits until the example Tenant's policy denies a request. It was
// applied last, and policies load in the order of their creation.
func awaitPolicies(t *testing.T) {
	apitest.Eventually(t, "the policy to take effect", func(ctx context.Context) error {
		probe := newTenant(t, "workloads: [{namespace: acme}]")
		if got := fmt.Sprint(as(t, owner).Create(ctx, probe, client.DryRunAll)); !strings.Contains(got, "denied request") {
			return fmt.Errorf("the request returned %s", got)
		}
		return nil
	})
}

// as returns a client that impersonates user.
func as(t *testing.T, user string) client.Client {
	config := apitest.Config(t)
	config.Impersonate.UserName = user
	c, err := client.New(config, client.Options{})
	must(t, err)
	return c
}

// expect checks that a request succeeded, or that a policy denied it with a
// message that starts with want. An RBAC error satisfies neither.
func expect(t *testing.T, err error, want string) {
	t.Helper()
	if want == allowed && err != nil {
		t.Errorf("want the request allowed, got %.600v", err)
	}
	if want != allowed && !strings.Contains(fmt.Sprint(err), "denied request: "+want) {
		t.Errorf("want denial %q, got %.600v", want, err)
	}
}

// object completes a YAML fragment to an object in beta with a generated name.
func object(t *testing.T, apiVersion, kind, fragment string) *unstructured.Unstructured {
	o := &unstructured.Unstructured{}
	must(t, yaml.Unmarshal([]byte(fragment), &o.Object))
	o.SetAPIVersion(apiVersion)
	o.SetKind(kind)
	o.SetNamespace("beta")
	o.SetGenerateName("test-")
	return o
}

func subscription(t *testing.T, fragment string) *unstructured.Unstructured {
	o := object(t, "finops.stakater.com/v1alpha1", "Subscription", fragment)
	must(t, unstructured.SetNestedStringMap(o.Object, map[string]string{"namespace": "catalogue", "name": "plan"}, "spec", "offeringRef"))
	return o
}

// existing creates an object as the administrator.
func existing(t *testing.T, o *unstructured.Unstructured) *unstructured.Unstructured {
	must(t, as(t, admin).Create(t.Context(), o))
	return o
}

func betaNamespace() *corev1.Namespace {
	return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "beta"}}
}

func mergePatch(t *testing.T, fragment string) client.Patch {
	patch, err := yaml.YAMLToJSON([]byte(fragment))
	must(t, err)
	return client.RawPatch(types.MergePatchType, patch)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
