package inventory

import (
	"context"
	"reflect"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// An overlay shows a cluster as if Releases had been applied and bound to a Target. It
// also answers queries by field index, which only the controller's cache supports.
type overlay struct {
	client.Reader

	target catalog.Ref
	added  []*v1alpha1.Release
	now    time.Time
}

func (o overlay) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	err := o.Reader.Get(ctx, key, obj, opts...)
	release, ok := obj.(*v1alpha1.Release)
	i := slices.IndexFunc(o.added, func(r *v1alpha1.Release) bool { return client.ObjectKeyFromObject(r) == key })
	if !ok || i < 0 || client.IgnoreNotFound(err) != nil {
		return err
	}
	if err != nil {
		release.ObjectMeta = metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name, CreationTimestamp: metav1.NewTime(o.now)}
	}
	release.Labels = o.added[i].Labels
	release.Annotations = o.added[i].Annotations
	release.Spec = o.added[i].Spec
	return nil
}

func (o overlay) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	options := (&client.ListOptions{}).ApplyOptions(opts)
	if err := o.Reader.List(ctx, list, &client.ListOptions{Namespace: options.Namespace, LabelSelector: options.LabelSelector}); err != nil {
		return err
	}
	if bindings, ok := list.(*v1alpha1.ReleaseBindingList); ok {
		o.bind(bindings, options.Namespace)
	}
	items, err := meta.ExtractList(list)
	if err != nil {
		return err
	}
	if options.FieldSelector == nil {
		return nil
	}
	for _, index := range objects.Indexes() {
		if value, selected := options.FieldSelector.RequiresExactMatch(index.Field); selected {
			items = slices.DeleteFunc(items, func(item runtime.Object) bool {
				obj, _ := item.(client.Object)
				return reflect.TypeOf(obj) == reflect.TypeOf(index.Object) && !slices.Contains(index.Values(obj), value)
			})
		}
	}
	return meta.SetList(list, items)
}

// bind gives each added Release a plain binding. It replaces a Profile's, whose wave would
// hold the change back and hide its effect.
func (o overlay) bind(list *v1alpha1.ReleaseBindingList, namespace string) {
	for _, r := range o.added {
		if namespace != "" && namespace != r.Namespace {
			continue
		}
		list.Items = slices.DeleteFunc(list.Items, func(b v1alpha1.ReleaseBinding) bool {
			return b.Namespace == r.Namespace && b.Spec.ReleaseRef.Name == r.Name && objects.Resolve(b.Spec.TargetRef, b.Namespace) == o.target
		})
		list.Items = append(list.Items, v1alpha1.ReleaseBinding{
			ObjectMeta: metav1.ObjectMeta{Namespace: r.Namespace, Name: r.Name},
			Spec:       v1alpha1.ReleaseBindingSpec{ReleaseRef: v1alpha1.LocalObjectReference{Name: r.Name}, TargetRef: objects.Reference(o.target, r.Namespace)},
		})
	}
}
