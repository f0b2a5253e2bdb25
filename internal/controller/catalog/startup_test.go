package catalog

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

func TestControllersWaitForCurrentCRDs(t *testing.T) {
	config, err := clientcmd.BuildConfigFromFlags("", apitest.NewServer(t).Kubeconfig(t, "catalog"))
	check.OK(t, err)
	check.OK(t, catalogapitest.InstallCRDs(config))
	admin := discovery.NewDiscoveryClientForConfigOrDie(config).RESTClient()
	s := &startup{options: catalogapitest.Options(), discovery: discovery.NewDiscoveryClientForConfigOrDie(config)}
	await := func(want ...string) {
		apitest.Eventually(t, fmt.Sprint("the missing fields ", want), func(ctx context.Context) error {
			if err := s.check(ctx); err != nil || slices.Equal(s.missing, want) {
				return err
			}
			return fmt.Errorf("got %v", s.missing)
		})
	}
	await()

	const renderer = "/spec/versions/0/schema/openAPIV3Schema/properties/status/properties/index/properties/nodes/items/properties/renderer"
	check.OK(t, admin.Patch(types.JSONPatchType).AbsPath("apis/apiextensions.k8s.io/v1/customresourcedefinitions/targets.solar.opendefense.cloud").
		Body(fmt.Appendf(nil, `[{"op": "remove", "path": %q}]`, renderer)).Do(t.Context()).Error())
	await("Target.status.index.nodes.renderer")
}
