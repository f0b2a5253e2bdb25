// Command informer is the baseline for the memory of the catalog's controllers. It fills
// one typed informer per catalog kind, with default settings, and exits.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/config"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
)

func main() {
	if err := run(context.Background()); err != nil {
		fmt.Fprintf(os.Stderr, "informer: %v\n", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	scheme := runtime.NewScheme()
	cfg, err := config.GetConfig()
	if err := errors.Join(err, v1alpha1.AddToScheme(scheme)); err != nil {
		return err
	}
	informers, err := cache.New(cfg, cache.Options{Scheme: scheme})
	if err != nil {
		return err
	}
	for kind := range scheme.KnownTypes(v1alpha1.GroupVersion) {
		obj, err := scheme.New(v1alpha1.GroupVersion.WithKind(kind))
		if typed, ok := obj.(client.Object); ok {
			_, err = informers.GetInformer(ctx, typed)
		}
		if err != nil {
			return err
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		informers.WaitForCacheSync(ctx)
		cancel()
	}()
	return informers.Start(ctx)
}
