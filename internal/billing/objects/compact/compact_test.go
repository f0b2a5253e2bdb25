package compact_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kruntime "k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/compact"
	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestMain(m *testing.M) { os.Exit(apitest.Main(m)) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// billed decodes the nth Subscription as it is after "kubectl apply" and a charge run.
func billed(t *testing.T, n int) *v1alpha1.Subscription {
	t.Helper()
	const (
		at     = `"2027-01-01T00:00:00Z"`
		spec   = `{"offeringRef":{"namespace":"catalog","name":"plan"},"usageSources":[{"namespace":"ns-%[1]d"}]}`
		uid    = `"00000000-0000-4000-8000-%012[1]d"`
		since  = `"status":"True","lastTransitionTime":` + at
		amount = `"current":1%[1]d,"projected":2%[1]d`
		costs  = `"start":` + at + `,"endExclusive":"2027-02-01T00:00:00Z",` + amount + `,"breakdown":[{"name":"subscription",` + amount +
			`},{"name":"cpuHour",` + amount + `},{"name":"ramGbHour",` + amount + `}]`
		head   = `{"apiVersion":"finops.stakater.com/v1alpha1","kind":"Subscription","spec":` + spec + `,"metadata":{"namespace":"tenant","name":"s-%[1]d"`
		object = head + `,"uid":` + uid + `,"resourceVersion":"1%[1]d","labels":{"crossplane.io/composite":"tenant-%[1]d"},
			"annotations":{"kubectl.kubernetes.io/last-applied-configuration":%[2]q},"finalizers":["subscriptions.finops.stakater.com/finalizer"],
			"managedFields":[{"manager":"kubectl","fieldsV1":{"f:spec":{"f:offeringRef":{}}}}]},
			"status":{"ready":"True","activatedAt":` + at + `,"compatibilityRoot":` + uid + `,
			"costs":[{"granularity":"hour",` + costs + `},{"granularity":"day",` + costs + `},{"granularity":"month",` + costs + `}],
			"lastMonth":{"period":"2026-12","provisional":true},"conditions":[
			{"type":"Ready","reason":"Ready","message":"every gate passes",` + since + `},
			{"type":"Active","reason":"ActivationSucceeded","message":"billing has started",` + since + `},
			{"type":"Synced","reason":"ReconcileSuccess","message":"",` + since + `},
			{"type":"CostsResolved","reason":"Resolved","message":"Status.Costs resolved from DBCostSummary",` + since + `}]}}`
	)
	s := &v1alpha1.Subscription{}
	must(t, json.Unmarshal(fmt.Appendf(nil, object, n, fmt.Sprintf(head+"}}", n)), s))
	return s
}

func TestSubscriptionKeepsEveryValue(t *testing.T) {
	t.Parallel()
	cases := map[string]func(*v1alpha1.Subscription){
		"Billed":         func(*v1alpha1.Subscription) {},
		"Empty":          func(s *v1alpha1.Subscription) { *s = v1alpha1.Subscription{} },
		"Child":          func(s *v1alpha1.Subscription) { s.Status.CompatibilityRoot = "other" },
		"OtherFinalizer": func(s *v1alpha1.Subscription) { s.Finalizers = []string{"example.com/other"} },
		"TwoFinalizers":  func(s *v1alpha1.Subscription) { s.Finalizers = append(s.Finalizers, "example.com/other") },
		"EmptyNotNil": func(s *v1alpha1.Subscription) {
			s.Labels, s.Status.Costs = map[string]string{}, s.Status.Costs[:0]
		},
	}
	for name, change := range cases {
		got := billed(t, 1)
		change(got)
		want := got.DeepCopy()
		compact.Subscription(got)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

// oneInformer is the part of a cache that index.Cluster uses.
type oneInformer struct {
	cache.Cache

	informer toolscache.SharedIndexInformer
}

func (c oneInformer) GetInformer(context.Context, client.Object, ...cache.InformerGetOption) (cache.Informer, error) {
	return c.informer, nil
}

// start returns the indexer of an informer that has the controller's indexes and size Subscriptions.
func start(t *testing.T, compacted bool, size int) toolscache.Indexer {
	t.Helper()
	informer := toolscache.NewSharedIndexInformer(&toolscache.ListWatch{
		WatchFuncWithContext: func(context.Context, metav1.ListOptions) (watch.Interface, error) {
			w := watch.NewFake()
			go func() {
				for n := range size {
					w.Add(billed(t, n))
				}
				w.Action(watch.Bookmark, &v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{
					ResourceVersion: "1", Annotations: map[string]string{metav1.InitialEventsAnnotationKey: "true"},
				}})
			}()
			return w, nil
		},
	}, &v1alpha1.Subscription{}, 0, toolscache.Indexers{toolscache.NamespaceIndex: toolscache.MetaNamespaceIndexFunc})
	if compacted {
		informer = compact.Informer(informer)
	}
	indexer := informer.GetIndexer() // controller-runtime also gets it before any index is added.
	must(t, informer.SetTransform(cache.TransformStripManagedFields()))
	must(t, index.AddSubscriptions(t.Context(), index.Cluster(oneInformer{informer: informer})))
	go informer.RunWithContext(t.Context())
	if !toolscache.WaitForCacheSync(t.Context().Done(), informer.HasSynced) {
		t.Fatal("the informer did not sync")
	}
	return indexer
}

func liveHeap() int {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // Empties the pools.
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

//nolint:paralleltest // It measures the heap of the process.
func TestRetainedBytesPerSubscription(t *testing.T) {
	const size, limit = 4000, 3500
	retained := func(compacted bool) int {
		before := liveHeap()
		indexer := start(t, compacted, size)
		after := liveHeap()
		if n := len(indexer.ListKeys()); n != size {
			t.Fatalf("%d Subscriptions are cached, want %d", n, size)
		}
		return (after - before) / size
	}
	plain, got := retained(false), retained(true)
	t.Logf("%d bytes per Subscription, and %d in a plain informer", got, plain)
	if got > limit {
		t.Errorf("the cache retains %d bytes per Subscription, want at most %d", got, limit)
	}
}

// There are more keys than buckets, so some share one.
func TestIndexesMatchPlainInformer(t *testing.T) {
	t.Parallel()
	const size = 1100
	plain, compacted := start(t, false, 0), start(t, true, 0)
	random, template := rand.New(rand.NewPCG(1, 2)), billed(t, 0)
	pick := func() string { return fmt.Sprint("k", random.IntN(2*size)) }
	for range 3 * size {
		s := template.DeepCopy()
		s.Name, s.Status.CompatibilityRoot = pick(), pick()
		s.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: pick()}, {Namespace: pick()}}
		s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: v1alpha1.ObjectReference{Namespace: "tenant", Name: pick()}}
		change := toolscache.Indexer.Update
		switch random.IntN(8) {
		case 0:
			change = toolscache.Indexer.Delete
		case 1:
			s.Status.DeactivatedAt = s.Status.ActivatedAt
		}
		must(t, change(plain, s))
		must(t, change(compacted, s))
	}
	names := func(x toolscache.Indexer, name, key string) []string {
		found, err := x.ByIndex(name, key)
		must(t, err)
		all := make([]string, len(found))
		for i, o := range found {
			all[i] = o.(*v1alpha1.Subscription).Name
		}
		slices.Sort(all)
		return all
	}
	for name := range plain.GetIndexers() {
		for _, key := range append(plain.ListIndexFuncValues(name), "absent") {
			if want, got := names(plain, name, key), names(compacted, name, key); !slices.Equal(want, got) {
				t.Fatalf("ByIndex(%q, %q) = %v, want %v", name, key, got, want)
			}
		}
	}
}

// The controller updates the whole status from a cached copy, which has no managedFields.
func TestStatusUpdateKeepsCollectorFields(t *testing.T) {
	t.Parallel()
	ctx, c, want := t.Context(), apitest.Client(t), billed(t, 1)
	s := &v1alpha1.Subscription{Spec: want.Spec}
	s.Namespace, s.Name, s.Annotations = apitest.Namespace(t, c), want.Name, want.Annotations
	must(t, c.Create(ctx, s))
	patch, err := json.Marshal(map[string]any{
		"apiVersion": want.APIVersion, "kind": want.Kind,
		"status": v1alpha1.SubscriptionStatus{Costs: want.Status.Costs, LastMonth: want.Status.LastMonth, Conditions: want.Status.Conditions[3:]},
	})
	must(t, err)
	must(t, c.Status().Patch(ctx, s, client.RawPatch(types.ApplyPatchType, patch), client.FieldOwner("collector")))

	cached, err := cache.New(apitest.Config(t), cache.Options{
		Scheme: apitest.Scheme(), DefaultTransform: cache.TransformStripManagedFields(),
		NewInformer: func(lw toolscache.ListerWatcher, o kruntime.Object, resync time.Duration, x toolscache.Indexers) toolscache.SharedIndexInformer {
			return compact.Informer(toolscache.NewSharedIndexInformer(lw, o, resync, x))
		},
	})
	must(t, err)
	must(t, index.AddSubscriptions(ctx, index.Cluster(cached)))
	go func() { _ = cached.Start(ctx) }()
	cached.WaitForCacheSync(ctx)
	var found v1alpha1.SubscriptionList
	must(t, cached.List(ctx, &found, client.MatchingFields{index.SubscriptionsBySourceNamespace: "ns-1"}))
	if len(found.Items) != 1 || found.Items[0].ManagedFields != nil {
		t.Fatalf("want one Subscription without managedFields, got %v", found.Items)
	}

	got := &found.Items[0]
	got.Status.Ready, s.Status.Ready = metav1.ConditionTrue, metav1.ConditionTrue
	must(t, c.Status().Update(ctx, got, client.FieldOwner("controller")))
	others := slices.DeleteFunc(got.ManagedFields, func(e metav1.ManagedFieldsEntry) bool { return e.Manager == "controller" })
	if diff := cmp.Diff([]any{s.Status, s.Annotations, s.ManagedFields}, []any{got.Status, got.Annotations, others}); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
