package billing

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/metadata"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/preview"
	"github.com/provider-finops/provider-finops/internal/billing/starter"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

const namespacesTimeout = 15 * time.Second

// A previewInput is a request, and what was learned while completing it.
type previewInput struct {
	preview.Request

	values        []byte // For the chart.
	shippedPrices bool   // The manifests had no PriceBook.
	warnings      []string
}

// readManifests reads the files of -f. Like kubectl, it does not descend into subdirectories.
func (o *options) readManifests(ctx context.Context, paths []string, into *preview.Manifests) error {
	for _, path := range paths {
		files, err := manifestFiles(path)
		if err != nil {
			return err
		}
		for _, file := range files {
			data, err := o.readManifest(file, "prices.yaml")
			if err != nil {
				return err
			}
			if err := into.Add(ctx, file, data); err != nil {
				return err
			}
		}
	}
	if len(paths) > 0 && into.Empty() {
		return bill.Invalidf("-f has no CustomMeter, PriceBook, Offering, Subscription, SubscriptionSet, BillingAccount, SharedCost or Namespace")
	}
	return nil
}

func manifestFiles(path string) (files []string, _ error) {
	if info, _ := os.Stat(path); path == "-" || info == nil || !info.IsDir() {
		return []string{path}, nil
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, bill.Invalidf("cannot read -f: %w", err)
	}
	for _, e := range entries {
		if !e.IsDir() && slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(e.Name())) {
			files = append(files, filepath.Join(path, e.Name()))
		}
	}
	if len(files) == 0 {
		return nil, bill.Invalidf("the directory %q has no .yaml, .yml or .json file", path)
	}
	return files, nil
}

// connectPreview sets the source: the Prometheus at the given URL, or else the cluster's.
func (o *options) connectPreview(ctx context.Context, f *previewFlags, in *previewInput) (err error) {
	access := f.config(o.Getenv)
	switch {
	case access.URL != "" && f.service != "":
		return bill.Invalidf("use either --prometheus-service, or --prometheus-url or PROMETHEUS_URL")
	case access.URL != "":
		in.values = starter.Values(access.URL, access)
		in.Source, err = f.client(o.Getenv)
		return err
	case access.Token+access.TokenFile+access.CAFile+access.Headers+access.SigV4Region != "":
		return bill.Invalidf("credentials and headers for Prometheus need --prometheus-url, such as http://localhost:9090 after kubectl port-forward")
	}
	config, err := o.apiConfig()
	if _, unset := errors.AsType[*bill.InputError](err); unset {
		return bill.Invalidf("no cluster is configured: set KUBECONFIG, or pass --prometheus-url")
	}
	if err != nil {
		return err
	}
	o.progress("Looking for Prometheus")
	servers, err := starter.Find(ctx, config)
	if err != nil {
		return err
	}
	server, err := chooseServer(servers, f.service)
	if err != nil {
		return err
	}
	o.stopProgress()
	fmt.Fprintf(o.Stderr, "Using %s at %s.\n", server.Product, server)
	in.Source = server.Source()
	in.values = starter.Values(server.URL, prometheus.Config{})
	return nil
}

// chooseServer returns the only server, or the one that service names.
func chooseServer(servers []starter.Server, service string) (starter.Server, error) {
	var list strings.Builder
	for _, s := range servers {
		name := s.Namespace + "/" + s.Service
		if service == name || service == s.String() || service == "" && len(servers) == 1 {
			return s, nil
		}
		fmt.Fprintf(&list, "\n  --prometheus-service %s   (%s)", name, s.Product)
	}
	if service != "" {
		return starter.Server{}, bill.Invalidf("no server answers at --prometheus-service %q; choose one of these:%s", service, &list)
	}
	return starter.Server{}, bill.Invalidf("the cluster has several servers; choose one:%s", &list)
}

// addDefaults adds the shipped meters to manifests without meters, and the example prices to
// those without a PriceBook. It marks a shipped meter that has nothing to measure as unused.
func (o *options) addDefaults(ctx context.Context, in *previewInput) error {
	m := &in.Manifests
	hasGPU := slices.ContainsFunc(m.Meters, func(own v1alpha1.CustomMeter) bool { return own.Name == starter.GPUMeter })
	if len(m.Meters) > 0 && len(m.PriceBooks) > 0 && !hasGPU {
		return nil
	}
	o.progress("Looking for metrics")
	plan, err := starter.Fit(ctx, in.Source, in.Period.From, in.Period.To)
	if err != nil {
		return err
	}
	if len(m.PriceBooks) == 0 {
		m.PriceBooks = []v1alpha1.PriceBook{plan.PriceBook}
		in.shippedPrices = true
	}
	if len(m.Meters) > 0 {
		in.Unused = withSameQuery(m.Meters, plan.Unused)
		return nil
	}
	if len(plan.Meters) == 0 && len(m.Offerings) == 0 {
		return fmt.Errorf("nothing can be measured in %s; check the period and the server, or pass your own meters with -f\n%s", in.Period.Range(), strings.Join(plan.Missing, "\n"))
	}
	// Without one of its meters, an Offering is not ready, and its fee and other meters are not billed.
	needed := slices.DeleteFunc(plan.Lacking, func(lacking v1alpha1.CustomMeter) bool { return !m.OffersMeter(lacking.Name) })
	empty := slices.Concat(plan.Unused, needed)
	m.Meters = slices.Concat(plan.Meters, empty)
	for i := range empty {
		in.Unused = append(in.Unused, empty[i].Name)
	}
	in.warnings = append(in.warnings, plan.Missing...)
	return nil
}

// withSameQuery returns the names of the meters that have the query of a shipped one.
func withSameQuery(meters, shipped []v1alpha1.CustomMeter) (names []string) {
	for i := range meters {
		source := meters[i].Spec.Prometheus
		same := func(other v1alpha1.CustomMeter) bool { return other.Spec.Prometheus.Query == source.Query }
		if source != nil && slices.ContainsFunc(shipped, same) {
			names = append(names, meters[i].Name)
		}
	}
	return names
}

// addNamespaces reads the cluster's namespaces, if they matter and a cluster is configured.
func (o *options) addNamespaces(ctx context.Context, in *previewInput) {
	if !in.NeedsNamespaces() {
		return
	}
	o.progress("Listing Namespaces")
	var err error
	in.Namespaces, err = o.listNamespaces(ctx)
	if _, unset := errors.AsType[*bill.InputError](err); err != nil && !unset {
		in.warnings = append(in.warnings, fmt.Sprintf("cannot list the cluster's Namespaces, so only those of the manifests have labels: %v", err))
	}
}

func (o *options) listNamespaces(ctx context.Context) ([]metav1.PartialObjectMetadata, error) {
	config, err := o.apiConfig()
	if err != nil {
		return nil, err
	}
	client, err := metadata.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, namespacesTimeout)
	defer cancel()
	list, err := client.Resource(corev1.SchemeGroupVersion.WithResource("namespaces")).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	return list.Items, nil
}
