package catalog

import (
	"fmt"
	"os"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/inventory"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/refcount"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/registry"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/release"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/rendertask"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/target"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

func TestMain(m *testing.M) { os.Exit(catalogapitest.Main(m)) }

// Beside the example catalog: legacy pins the older cert-manager, broken needs a missing
// component, and imaged needs a missing image from an alias of the registry.
const moreComponents = `components:
- {name: example.com/legacy, version: 1.0.0, provider: p, componentReferences: [{name: cm, componentName: example.com/cert-manager, version: 1.15.0}]}
- {name: example.com/broken, version: 1.0.0, provider: p, componentReferences: [{name: db, componentName: example.com/absent, version: 1.0.0}]}
- {name: example.com/imaged, version: 1.0.0, provider: p, resources: [{name: image, type: ociImage, access: {type: ociArtifact, imageReference: "${ALIAS}/app:1"}}]}
- name: example.com/suite
  version: 1.0.0
  provider: p
  componentReferences:
  - {name: legacy, componentName: example.com/legacy, version: 1.0.0}
  - {name: cm, componentName: example.com/cert-manager, version: 1.15.0, labels: [{name: ocm.software/solar/version-constraint, value: ^1.15.0}]}
`

func manifest(kind, name, spec string) string {
	return fmt.Sprintf("---\napiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec: {%s}\n", v1alpha1.GroupVersion, kind, name, spec)
}

func releaseOf(name, component, version string) string {
	return manifest("Release", name, "targetNamespace: acme, componentVersionRef: {name: "+entry.ID{Component: "example.com/" + component, Version: version}.ObjectName()+"}") +
		manifest("ReleaseBinding", name, "releaseRef: {name: "+name+"}, targetRef: {name: edge}")
}

func TestCluster(t *testing.T) {
	t.Parallel()
	c, r := catalogapitest.Client(t), registrytest.Start(t, registrytest.Options{})
	ns, alias := catalogapitest.Namespace(t, c), r.Proxy(t)
	command := "solarctl -n " + ns + " --kubeconfig " + apitest.Kubeconfig(t, "admin") + " "
	apply := func(text string) {
		objects, err := inventory.DecodeManifests([]byte(text), ns)
		if err != nil {
			t.Fatal(err)
		}
		catalogapitest.Create(t, c, objects...)
	}
	// await repeats a command until the controllers have produced its expected result.
	await := func(exit int, line string, parts ...string) {
		t.Helper()
		catalogapitest.Wait(t, c, &v1alpha1.Target{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "edge"}}, func() error {
			got, err := shell{}.try(t, exit, command+line)
			if err != nil {
				return err
			}
			return lacks(got, parts...)
		})
	}
	shell{stdin: moreComponents}.run(t, 0, "solarctl package push - "+examples+"base "+examples+"patch --var ALIAS="+alias.Config.Host+" --registry http://"+r.Config.Host+"/site")
	apply(manifest("Registry", "site", fmt.Sprintf("hostname: %q, aliases: [%q], plainHTTP: true, scanInterval: 1h, targetPullSecretName: pull", r.Config.Host, alias.Config.Host)) +
		manifest("Target", "edge", "renderRegistryRef: {name: site}"))
	catalogapitest.Start(t, catalogapitest.Options(), []string{ns}, registry.Setup, lock.Setup, refcount.Setup, release.Setup, rendertask.Setup, target.Setup)

	await(0, "tree platform-service:2.3.0", "1.15.1 ^1.15.0 cluster-wide Locked")
	await(0, "tree componentversion.solar.opendefense.cloud/example-com-platform-service-2-3-0-4f8b147d", "2.3.0 Resolved")
	await(0, "explain cv legacy:1.0.0", "Used by: ComponentVersion "+ns+"/example-com-suite")
	await(0, "explain suite:1.0.0", "Locked: 1.15.0", "Required: 1.15.0 by example.com/legacy 1.0.0", "Available: 1.15.1, 1.15.0", "Held back: 1.15.1")
	await(exitFailed, "tree cert-manager:9", "use example.com/cert-manager:1.15.0 or example.com/cert-manager:1.15.1")
	await(exitFailed, "tree absent", "cannot read Release "+ns+"/absent")
	// The condition that tree prints and the finding of lint have the same message.
	const missing = "example.com/absent is not in the catalog; required by example.com/broken 1.0.0 (1.0.0)"
	await(exitFindings, "tree broken:1.0.0", "1.0.0 Missing", "MissingDependency: "+missing)
	await(exitFindings, "artifact list broken:1.0.0", "the list is incomplete")
	await(exitFindings, "lint namespace/"+ns+" --check", "L006 error example.com/broken:1.0.0 "+missing, "L009 error example.com/imaged", "L106 warning example.com/suite", "errors: 2")
	await(0, "lint "+examples+"base --against namespace/"+ns, "warnings: 0")

	portal := releaseOf("portal", "platform-service", "2.3.0")
	await(0, "plan target edge --add "+writeFile(t, "r.yaml", portal), "portal 2.3.0 Accepted",
		"0 add example.com/cert-manager 1.15.1 cert-manager cluster-wide", "2 add example.com/platform-service 2.3.0 acme", "needs: acme/pull flux-system/pull")
	apply(portal)
	await(0, "tree portal", "Target "+ns+"/edge", "2.3.0 Published", "16.4.0 ~16.4 Published")
	await(0, "artifact list release portal --check", "chart helmChart present "+r.Config.Host+"/site/component-descriptors/example.com/postgresql@sha256:")
	await(exitFailed, "tree portal --target other", `no Target "other"`)
	await(exitFindings, "plan target edge --add "+writeFile(t, "r.yaml", releaseOf("old", "legacy", "1.0.0")), "old 1.0.0 Rejected", "keep example.com/cert-manager 1.15.1")
	await(exitFailed, "plan target edge --add "+writeFile(t, "r.yaml", strings.Replace(portal, "targetNamespace", "targetNS", 1)), `unknown field "spec.targetNS"`)
	await(0, "target bootstrap edge -o json", `"kind": "OCIRepository"`, `"kind": "Kustomization"`, "oci://"+r.Config.Host+"/solar/"+ns+"/edge/index")

	apply(releaseOf("imaged", "imaged", "1.0.0"))
	await(exitFindings, "tree imaged", "1.0.0 Blocked", "ArtifactMissing")
	await(exitFindings, "artifact list imaged --check", "image ociImage missing")
	wantEqual(t, 0, len(alias.TakeCounts()))

	apply(manifest("Release", "unbound", "componentVersionRef: {name: example-com-platform-service-2-3-0-4f8b147d}"))
	await(exitFindings, "explain unbound", "no ReleaseBinding or Profile")
	await(0, "artifact list unbound", "chart helmChart") // The list is needed before the transfer.

	apply(manifest("Registry", "locked", fmt.Sprintf("hostname: %q, plainHTTP: true, solarSecretRef: {name: absent}", r.Config.Host)))
	await(exitFindings, "lint namespace/"+ns, "L013 error Registry locked AuthenticationFailed")

	apply(manifest("Registry", "cloud", fmt.Sprintf("hostname: %q, plainHTTP: true, renderPrefix: team/rendered, targetProvider: aws", r.Config.Host)) +
		manifest("Target", "cloud", "renderRegistryRef: {name: cloud}"))
	await(0, "target bootstrap cloud -o json", `"provider": "aws"`, "oci://"+r.Config.Host+"/team/rendered/"+ns+"/cloud/index")
}
