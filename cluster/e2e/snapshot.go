package e2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/product"
)

// cleanupKinds are the kinds that test cases create outside their namespace.
const cleanupKinds = "namespaces,clusterroles,customresourcedefinitions,finops"

// kuttlManager is kuttl's field manager. It distinguishes test objects from those
// that users create during the test.
const kuttlManager = "kubectl-kuttl"

// An object is the metadata of a Kubernetes object.
type object struct {
	APIVersion string   `json:"apiVersion"`
	Kind       string   `json:"kind"`
	Metadata   metadata `json:"metadata"`
}

type metadata struct {
	UID           string    `json:"uid"`
	Namespace     string    `json:"namespace"`
	Name          string    `json:"name"`
	ManagedFields []manager `json:"managedFields"`
}

type manager struct {
	Manager string `json:"manager"`
}

// arguments returns the kubectl arguments that identify o. The kind is fully
// qualified because other API groups may use the same name.
func (o object) arguments() []string {
	kind := o.Kind
	if group, version, ok := strings.Cut(o.APIVersion, "/"); ok {
		kind += "." + version + "." + group
	}
	args := []string{kind, o.Metadata.Name}
	if o.Metadata.Namespace != "" {
		args = append(args, "--namespace="+o.Metadata.Namespace)
	}
	return args
}

func (o object) createdByKuttl() bool {
	return slices.ContainsFunc(o.Metadata.ManagedFields, func(m manager) bool { return m.Manager == kuttlManager })
}

// A snapshot records which objects existed before a test case.
type snapshot struct {
	kubectl product.Kubectl
	before  map[string]bool // By UID.
}

func takeSnapshot(ctx context.Context, kubectl product.Kubectl) (t snapshot, err error) {
	t = snapshot{kubectl: kubectl, before: map[string]bool{}}
	found, err := t.list(ctx)
	for _, o := range found {
		t.before[o.Metadata.UID] = true
	}
	return t, err
}

func (t snapshot) list(ctx context.Context) ([]object, error) {
	var list struct{ Items []object }
	err := t.kubectl.Get(ctx, &list, cleanupKinds, "--all-namespaces", "--show-managed-fields")
	return list.Items, err
}

// cleanUp deletes the objects that the test created outside namespace. It removes
// the Subscriptions' finalizers itself: the provider would wait for their last
// hour to end, and that simulated hour is years in the future.
func (t snapshot) cleanUp(ctx context.Context, namespace string) error {
	found, err := t.list(ctx)
	if err != nil {
		return err
	}
	subscriptions, others := t.partition(found, namespace)
	if err := t.deleteSubscriptions(ctx, subscriptions); err != nil {
		return err
	}
	for _, o := range others {
		timeout := "--timeout=" + cleanupTimeout.String()
		err = errors.Join(err, t.runKubectl(ctx, append([]string{"delete", "--ignore-not-found", timeout}, o.arguments()...)...))
	}
	return err
}

// partition returns the Subscriptions to delete, and the other objects in deletion
// order. The latter omit objects that are deleted with their namespace.
func (t snapshot) partition(found []object, namespace string) (subscriptions, others []object) {
	namespaces := map[string]bool{}
	for _, o := range found {
		if o.Kind == "Namespace" && o.createdByKuttl() && !t.before[o.Metadata.UID] {
			namespaces[o.Metadata.Name] = true
		}
	}
	for _, o := range found {
		within := namespaces[o.Metadata.Namespace]
		switch {
		case t.before[o.Metadata.UID] || o.Metadata.Namespace == namespace || !within && !o.createdByKuttl():
		case o.Kind == "Subscription":
			subscriptions = append(subscriptions, o)
		case !within:
			others = append(others, o)
		}
	}
	last := func(o object) int {
		return slices.Index([]string{"Namespace", "CustomResourceDefinition", "ClusterRole"}, o.Kind)
	}
	slices.SortStableFunc(others, func(a, b object) int { return cmp.Compare(last(a), last(b)) })
	return subscriptions, others
}

// deleteSubscriptions deletes each Subscription and removes its finalizers once it
// is deactivated.
func (t snapshot) deleteSubscriptions(ctx context.Context, subscriptions []object) error {
	for _, c := range subscriptions {
		if err := t.runKubectl(ctx, append([]string{"delete", "--wait=false", "--ignore-not-found"}, c.arguments()...)...); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, cleanupTimeout)
	defer cancel()
	for _, c := range subscriptions {
		if err := process.WaitFor(ctx, "Subscription "+c.Metadata.Name+" to end", func(ctx context.Context) error { return t.removeFinalizers(ctx, c) }); err != nil {
			return err
		}
	}
	return nil
}

// removeFinalizers completes a Subscription's deletion without charging its last
// hour. It returns an error while the Subscription is active.
func (t snapshot) removeFinalizers(ctx context.Context, subscription object) error {
	text, err := t.kubectl.Run(ctx, append([]string{
		"get", "--ignore-not-found", "--output=jsonpath={.status.activatedAt}/{.status.deactivatedAt}",
	}, subscription.arguments()...)...)
	if err != nil || text == "" { // Already deleted.
		return err
	}
	if began, ended, _ := strings.Cut(text, "/"); began != "" && ended == "" {
		return fmt.Errorf("it is active since %s", began)
	}
	return t.runKubectl(ctx, append([]string{"patch", "--type=merge", `--patch={"metadata":{"finalizers":null}}`}, subscription.arguments()...)...)
}

func (t snapshot) runKubectl(ctx context.Context, args ...string) error {
	_, err := t.kubectl.Run(ctx, args...)
	return err
}
