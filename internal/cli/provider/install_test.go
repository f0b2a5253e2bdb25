package provider

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// installDir is the directory of the install manifests.
const installDir = "../../../cluster/install"

// manager returns the pod spec and container of the controller Deployment.
func manager(t *testing.T) (corev1.PodSpec, corev1.Container) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(installDir, "controller", "20-deployment.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var d appsv1.Deployment
	if err := yaml.UnmarshalStrict(text, &d); err != nil {
		t.Fatal(err)
	}
	pod := d.Spec.Template.Spec
	if len(pod.Containers) != 1 {
		t.Fatalf("want one container, got %d", len(pod.Containers))
	}
	return pod, pod.Containers[0]
}

// TestInstalledFlags checks that the Deployment's arguments parse and match its ports
// and volumes.
func TestInstalledFlags(t *testing.T) {
	pod, c := manager(t)
	f, err := parse(c.Args, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]any{
		"mode": f.mode, "lease": f.leaderElection, "secure": f.metricsSecure, "debug": f.debug,
		"probes": f.probeAddress, "metrics": f.metricsAddress, "webhooks": f.webhookAddress, "certificate": f.webhookCertPath,
	}
	ports := map[string]string{}
	for _, p := range c.Ports {
		ports[p.Name] = fmt.Sprintf(":%d", p.ContainerPort)
	}
	want := map[string]any{
		"mode": modeController, "lease": true, "secure": true, "debug": false,
		"probes": ports["probes"], "metrics": ports["metrics"], "webhooks": ports["webhooks"], "certificate": c.VolumeMounts[0].MountPath,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	if diff := cmp.Diff(billingWebhooks.tls, pod.Volumes[0].Secret.SecretName); diff != "" {
		t.Errorf("the Secret with the certificate: -want, +got:\n%s", diff)
	}
}

// TestInstalledVariables checks that the Deployment's variables are valid and
// documented.
func TestInstalledVariables(t *testing.T) {
	_, c := manager(t)
	page, err := os.ReadFile("../../../docs/reference/configuration.md")
	if err != nil {
		t.Fatal(err)
	}
	values := map[string]string{}
	for _, v := range c.Env {
		values[v.Name] = v.Value
		if v.ValueFrom != nil && v.ValueFrom.SecretKeyRef != nil && v.ValueFrom.SecretKeyRef.Key != v.Name {
			t.Errorf("%s comes from key %s of its Secret", v.Name, v.ValueFrom.SecretKeyRef.Key)
		}
		if !strings.Contains(string(page), "`"+v.Name+"`") {
			t.Errorf("%s is not documented", v.Name)
		}
	}
	values["POSTGRES_CONNECTION_STRING"] = "postgres://finops@db/finops" // These two come from Secrets.
	values["OPENCOST_CONNECTION_STRING"] = "http://opencost.opencost:9003"
	env, err := readEnvironment(func(name string) string { return values[name] })
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(c.Image, env.operatorImage); diff != "" {
		t.Errorf("collector image: -want, +got:\n%s", diff)
	}
}

// TestKustomizationsListAllManifests checks that kustomize and "kubectl apply -f" install the same
// files, including all CRDs.
func TestKustomizationsListAllManifests(t *testing.T) {
	for _, dir := range []string{installDir + "/access", installDir + "/controller", "../../../package"} {
		text, err := os.ReadFile(filepath.Join(dir, "Kustomization"))
		if err != nil {
			t.Fatal(err)
		}
		var k struct{ Resources []string }
		if err := yaml.Unmarshal(text, &k); err != nil {
			t.Fatal(err)
		}
		patterns := []string{"*.yaml"}
		if dir == "../../../package" {
			patterns = []string{"crds/*.yaml", "rbac/target-reader.yaml", "webhookconfigurations/*.yaml"}
		}
		var files []string
		for _, pattern := range patterns {
			found, err := filepath.Glob(filepath.Join(dir, pattern))
			if err != nil {
				t.Fatal(err)
			}
			for _, file := range found {
				name, err := filepath.Rel(dir, file)
				if err != nil {
					t.Fatal(err)
				}
				files = append(files, name)
			}
		}
		slices.Sort(files)
		slices.Sort(k.Resources)
		if diff := cmp.Diff(files, k.Resources); diff != "" {
			t.Errorf("%s: -files, +listed:\n%s", dir, diff)
		}
	}
}
