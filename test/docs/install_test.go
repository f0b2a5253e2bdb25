package docs_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	kyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// parseManifest decodes a multi-document manifest, skipping empty documents.
func parseManifest(t *testing.T, manifest string) []*unstructured.Unstructured {
	t.Helper()
	var objects []*unstructured.Unstructured
	decoder := kyaml.NewYAMLOrJSONDecoder(bytes.NewBufferString(manifest), 4096)
	for {
		o := &unstructured.Unstructured{}
		err := decoder.Decode(o)
		switch {
		case errors.Is(err, io.EOF):
			return objects
		case err != nil:
			t.Fatal(err)
		case len(o.Object) > 0:
			objects = append(objects, o)
		}
	}
}

// kubectl apply removes the labels that an earlier apply set and the new manifest lacks.
func TestQuickstartKeepsPodSecurity(t *testing.T) {
	inManual(t)
	installed := parseManifest(t, read(t, "../cluster/install/access/00-namespace.yaml"))[0]
	applied := parseManifest(t, read(t, "../examples/quickstart/00-namespaces.yaml"))[0]
	if diff := cmp.Diff(installed.Object, applied.Object); diff != "" {
		t.Errorf("the provider's namespace: -installed, +quickstart:\n%s", diff)
	}
}

// objectKeys returns the set of "Kind namespace/name" keys.
func objectKeys(objects []*unstructured.Unstructured) map[string]bool {
	found := map[string]bool{}
	for _, o := range objects {
		found[fmt.Sprintf("%s %s/%s", o.GetKind(), o.GetNamespace(), o.GetName())] = true
	}
	return found
}

// TestInstall checks each installation method of the guide against a real API server.
func TestInstall(t *testing.T) {
	inManual(t)
	kubectl := apitest.Kubectl(t)
	c := apitest.Client(t)
	for _, name := range []string{"finops-operator-system", "opencost"} { // A dry run does not create namespaces.
		o := &unstructured.Unstructured{}
		o.SetAPIVersion("v1")
		o.SetKind("ConfigMap")
		o.SetNamespace(name)
		o.SetName("any")
		if err := dryRunCreate(t, c, o); err != nil {
			t.Fatal(err)
		}
	}
	dryRun := []string{"apply", "--server-side", "--force-conflicts", "--dry-run=server", "--validate=strict"}

	plain, err := kubectl("", "kustomize", "../cluster/install")
	if err != nil {
		t.Fatal(err)
	}
	t.Run("Kustomize", func(t *testing.T) {
		if out, err := kubectl(plain, append(dryRun, "-f", "-")...); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
	})
	t.Run("Files", func(t *testing.T) {
		args := []string{
			"-f", "../package/crds", "-f", "../cluster/install/access", "-f", "../cluster/install/controller",
			"-f", "../package/rbac/target-reader.yaml", "-f", "../package/webhookconfigurations",
		}
		out, err := kubectl("", append(append(dryRun, "--output=name"), args...)...)
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		if diff := cmp.Diff(len(parseManifest(t, plain)), strings.Count(out, "\n")); diff != "" {
			t.Errorf("objects: -by kustomize, +by files:\n%s", diff)
		}
	})
	t.Run("CertManager", func(t *testing.T) {
		rendered, err := kubectl("", "kustomize", "../cluster/install/cert-manager")
		if err != nil {
			t.Fatal(err)
		}
		want := objectKeys(parseManifest(t, plain))
		want["Issuer finops-operator-system/finops-operator-selfsigned-issuer"] = true
		want["Certificate finops-operator-system/finops-operator-serving-cert"] = true
		objects := parseManifest(t, rendered)
		if diff := cmp.Diff(want, objectKeys(objects)); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
		for _, o := range objects {
			if o.GetKind() == "ValidatingWebhookConfiguration" {
				if diff := cmp.Diff("finops-operator-system/finops-operator-serving-cert", o.GetAnnotations()["cert-manager.io/inject-ca-from"]); diff != "" {
					t.Errorf("inject-ca-from annotation: -want, +got:\n%s", diff)
				}
			}
		}
	})
	t.Run("NetworkPolicies", func(t *testing.T) { checkNetworkPolicyPatches(t, kubectl) })
	t.Run("Aggregated", func(t *testing.T) {
		// Applying an aggregated ClusterRole with a rules field clears the
		// aggregated rules or causes a field conflict.
		for _, o := range parseManifest(t, plain) {
			_, aggregated := o.Object["aggregationRule"]
			_, hasRules := o.Object["rules"]
			if aggregated && hasRules {
				t.Errorf("%s sets rules", o.GetName())
			}
		}
	})
	t.Run("Restricted", func(t *testing.T) { checkPodSecurity(t, c, plain) })
	t.Run("Certificate", func(t *testing.T) { checkCABundleRotation(t, kubectl) })
}

// checkNetworkPolicyPatches checks that the guide's patches add ports and
// restrict the address of PostgreSQL only.
func checkNetworkPolicyPatches(t *testing.T, kubectl func(string, ...string) (string, error)) {
	t.Helper()
	dir := t.TempDir()
	install, err := filepath.Abs("../cluster/install")
	if err == nil {
		install, err = filepath.Rel(dir, install)
	}
	if err != nil {
		t.Fatal(err)
	}
	snippet := codeBlocks(t, "operations/install.md", "yml")[0]
	if err := os.WriteFile(filepath.Join(dir, "kustomization.yaml"), []byte("resources: ["+install+"]\n"+snippet), 0o600); err != nil {
		t.Fatal(err)
	}
	rendered, err := kubectl("", "kustomize", dir)
	if err != nil {
		t.Fatalf("%v\n%s", err, rendered)
	}
	got := map[string][]string{}
	for _, o := range parseManifest(t, rendered) {
		policy := &networkingv1.NetworkPolicy{}
		if o.GetKind() != "NetworkPolicy" {
			continue
		}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, policy); err != nil {
			t.Fatal(err)
		}
		for _, rule := range policy.Spec.Egress {
			for _, port := range rule.Ports {
				text := port.Port.String()
				if len(rule.To) == 1 {
					text += " at " + rule.To[0].IPBlock.CIDR
				}
				got[o.GetName()] = append(got[o.GetName()], text)
			}
		}
	}
	both := []string{"53", "53", "5353", "5353", "443", "6443", "5432 at 192.0.2.10/32"}
	want := map[string][]string{
		"finops-operator-controller-manager": append(slices.Clone(both), "9090", "6432", "8443"),
		"finops-operator-collectors":         append(slices.Clone(both), "9003", "9090", "25", "465", "587", "6432", "8443", "9103"),
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("ports: -want, +got:\n%s", diff)
	}
}

// checkPodSecurity checks that the restricted Pod Security profile admits the
// controller's pod.
func checkPodSecurity(t *testing.T, c client.Client, manifest string) {
	t.Helper()
	namespace := &corev1.Namespace{}
	namespace.GenerateName = "restricted-"
	var pod *corev1.Pod
	for _, o := range parseManifest(t, manifest) {
		switch o.GetKind() {
		case "Namespace":
			namespace.Labels = o.GetLabels()
		case "Deployment":
			template, _, err := unstructured.NestedMap(o.Object, "spec", "template")
			if err != nil {
				t.Fatal(err)
			}
			pod = &corev1.Pod{}
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(template, pod); err != nil {
				t.Fatal(err)
			}
		}
	}
	if pod == nil || namespace.Labels["pod-security.kubernetes.io/enforce"] != "restricted" {
		t.Fatalf("want a Deployment and a restricted namespace, got labels %v", namespace.Labels)
	}
	if err := c.Create(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}
	pod.Namespace, pod.Name = namespace.Name, "controller"
	if err := c.Create(t.Context(), pod.DeepCopy(), client.DryRunAll); err != nil {
		t.Error(err)
	}
	pod.Spec.Containers[0].SecurityContext = nil
	if err := c.Create(t.Context(), pod, client.DryRunAll); err == nil || !strings.Contains(err.Error(), "PodSecurity") {
		t.Errorf("Create(pod without a security context) = %v, want a PodSecurity error", err)
	}
}

// checkCABundleRotation checks that the caBundle can be patched repeatedly and
// survives client-side and server-side apply.
func checkCABundleRotation(t *testing.T, kubectl func(string, ...string) (string, error)) {
	t.Helper()
	const configuration = "validatingwebhookconfigurations/finops-operator-validating-webhook-configuration"
	t.Cleanup(func() { // No server backs these webhooks, so they would fail later tests.
		if _, err := kubectl("", "delete", configuration, "--ignore-not-found"); err != nil {
			t.Error(err)
		}
	})
	bundle := func(step string, args ...string) string {
		if _, err := kubectl("", args...); err != nil {
			t.Fatalf("%s: %v", step, err)
		}
		text, err := kubectl("", "get", configuration, "-o", "jsonpath={.webhooks[*].clientConfig.caBundle} {.webhooks[*].failurePolicy}")
		if err != nil {
			t.Fatalf("%s: %v", step, err)
		}
		return text
	}
	rotate := func() string {
		dir := t.TempDir()
		if out, err := exec.Command("go", "run", "../cmd/provider", "certificate", dir).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		rotated := bundle("rotate", "patch", configuration, "--patch-file="+dir+"/trust.yaml")
		if fields := strings.Fields(rotated); len(fields) != 12 || slices.ContainsFunc(fields[:6], func(f string) bool { return f != fields[0] }) ||
			!slices.Equal(fields[6:], []string{"Fail", "Fail", "Ignore", "Fail", "Ignore", "Ignore"}) {
			t.Fatalf("want six bundles and six policies, got %q", rotated)
		}
		return rotated
	}
	bundle("install", "apply", "-f", "../package/webhookconfigurations")
	before := rotate()
	for _, args := range [][]string{
		{"apply", "-f", "../package/webhookconfigurations"},
		{"apply", "--server-side", "--force-conflicts", "-f", "../package/webhookconfigurations"},
		{"apply", "--server-side", "--force-conflicts", "--field-manager=other", "-f", "../package/webhookconfigurations"},
		{"apply", "-f", "../package/webhookconfigurations"},
	} {
		rotated := rotate()
		if rotated == before {
			t.Errorf("before %q: caBundle is unchanged after rotation", args)
		}
		if diff := cmp.Diff(rotated, bundle("reapply", args...)); diff != "" {
			t.Errorf("%q: -before, +after:\n%s", args, diff)
		}
		before = rotated
	}
	rotate()
}
