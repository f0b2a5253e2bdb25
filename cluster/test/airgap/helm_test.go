//go:build linux

package airgap

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// helmReleaseSpec has the fields of a HelmRelease that the test implements in place of
// Flux's helm-controller. Any other field fails the test.
type helmReleaseSpec struct {
	Interval           string            `json:"interval"`
	ReleaseName        string            `json:"releaseName"`
	ChartRef           objectReference   `json:"chartRef"`
	Install            helmAction        `json:"install"`
	Upgrade            helmAction        `json:"upgrade"`
	ValuesFrom         []objectReference `json:"valuesFrom"`
	Values             json.RawMessage   `json:"values"`
	PostRenderStrategy string            `json:"postRenderStrategy"`
	PostRenderers      []struct {
		Kustomize struct {
			Images json.RawMessage `json:"images"`
		} `json:"kustomize"`
	} `json:"postRenderers"`
}

type objectReference struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
}

type helmAction struct {
	CRDs string `json:"crds"`
	// Remediation is ignored: the first attempt must succeed.
	Remediation json.RawMessage `json:"remediation"`
}

// reconcileHelmRelease waits for a generation of the only HelmRelease in a namespace,
// installs or upgrades it with Helm, and marks it as ready.
func (c *cluster) reconcileHelmRelease(namespace string, generation int) {
	c.t.Helper()
	in := "--namespace=" + namespace
	name, spec := c.awaitHelmRelease(in, generation)
	source := spec.ChartRef.Kind + "/" + spec.ChartRef.Name
	c.kubectl("wait", source, in, "--for=create", waitFlag)
	c.kubectl("wait", source, in, "--for=condition=Ready", waitFlag)
	chart := c.kubectl("get", source, in, "--output=jsonpath={.status.artifact.url}")

	helm, args := c.helmFor(spec)
	verb, policy := "install", cmp.Or(spec.Install.CRDs, "Create")
	if generation > 1 {
		verb, policy = "upgrade", cmp.Or(spec.Upgrade.CRDs, "Skip")
	}
	switch {
	case policy == "CreateReplace":
		crds := c.run("", helm, "show", "crds", chart)
		c.run(crds, c.catalog.Kubectl.Path, "apply", "--server-side", "--force-conflicts", "-f", "-")
		c.run(crds, c.catalog.Kubectl.Path, "wait", "--for=condition=Established", waitFlag, "-f", "-")
		args = append(args, "--skip-crds")
	case policy == "Skip":
		args = append(args, "--skip-crds")
	case verb != "install": // An installation creates the missing CRDs by itself.
		c.t.Fatalf("the CRD policy %q is not implemented for upgrades", policy)
	}

	// Later files take precedence.
	dir := c.t.TempDir()
	for i, from := range spec.ValuesFrom {
		values := c.kubectl("get", from.Kind+"/"+from.Name, in, `--output=jsonpath={.data.values\.yaml}`)
		args = append(args, "--values="+c.write(dir, fmt.Sprint("values-", i), values))
	}
	args = append(args, "--values="+c.write(dir, "inline", string(spec.Values)))
	c.run("", helm, append([]string{verb, cmp.Or(spec.ReleaseName, name), chart, in, "--wait", waitFlag}, args...)...)
	c.kubectl("patch", "helmrelease", name, in, "--subresource=status", "--type=merge", fmt.Sprintf(`--patch={"status": {"observedGeneration": %d}}`, generation))
}

func (c *cluster) awaitHelmRelease(in string, generation int) (name string, spec helmReleaseSpec) {
	c.t.Helper()
	var list struct {
		Items []struct {
			Metadata struct {
				Name       string
				Generation int
			}
			Spec json.RawMessage
		}
	}
	c.eventually("the HelmRelease", func(ctx context.Context) error {
		err := c.catalog.Kubectl.Get(ctx, &list, "helmreleases", in)
		if err == nil && (len(list.Items) != 1 || list.Items[0].Metadata.Generation != generation) {
			err = fmt.Errorf("want one of generation %d", generation)
		}
		return err
	})
	c.t.Logf("HelmRelease: %s", bytes.Join(bytes.Fields(list.Items[0].Spec), nil))
	decoder := json.NewDecoder(bytes.NewReader(list.Items[0].Spec))
	decoder.DisallowUnknownFields()
	check(c.t, decoder.Decode(&spec))
	return list.Items[0].Metadata.Name, spec
}

const pluginManifest = `apiVersion: v1
type: postrenderer/v1
name: kustomize
version: 1.0.0
runtime: subprocess
runtimeConfig:
  platformCommand: [{command: %q}]
`

// helmFor returns the Helm that has the post-render strategy of spec, and the flags for
// its post-renderers. Without a strategy it is Helm 3, which leaves hooks as they are,
// as the oldest supported Flux does.
func (c *cluster) helmFor(spec helmReleaseSpec) (helm string, flags []string) {
	c.t.Helper()
	tool, known := map[string]string{"": "helm", "nohooks": "helm", "combined": "helm-4"}[spec.PostRenderStrategy]
	if !known {
		c.t.Fatalf("postRenderStrategy %q is not implemented", spec.PostRenderStrategy)
	}
	box, err := toolbox.Install(c.t.Context(), tool, c.t.Output())
	check(c.t, err)

	script := []byte("#!/bin/sh\nset -e\ncat")
	for _, renderer := range spec.PostRenderers {
		dir := c.t.TempDir()
		c.write(dir, "kustomization.yaml", fmt.Sprintf(`{"resources": ["input.yaml"], "images": %s}`, renderer.Kustomize.Images))
		script = fmt.Appendf(script, " > '%[1]s/input.yaml'\n'%[2]s' kustomize '%[1]s'", dir, c.catalog.Kubectl.Path)
	}
	renderer := c.write(c.t.TempDir(), "post-render", string(script)+"\n")
	check(c.t, os.Chmod(renderer, 0o700))

	// Helm 4 runs post-renderers only as plugins, whose format Helm 3 cannot read.
	plugin := filepath.Join(c.logs, "plugins", "kustomize")
	check(c.t, os.RemoveAll(plugin))
	if tool == "helm-4" {
		check(c.t, os.MkdirAll(plugin, 0o700))
		c.write(plugin, "plugin.yaml", fmt.Sprintf(pluginManifest, renderer))
		renderer = "kustomize"
	}
	return box.Path("helm"), []string{"--post-renderer=" + renderer}
}

// write returns the path of a new file.
func (c *cluster) write(dir, name, content string) string {
	c.t.Helper()
	path := filepath.Join(dir, name)
	check(c.t, os.WriteFile(path, []byte(content), 0o600))
	return path
}
