package reconciler

import (
	"context"
	"reflect"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"golang.org/x/sync/semaphore"
	"k8s.io/apimachinery/pkg/api/equality"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// recentWritesSize limits the number of remembered statuses. An entry is needed
	// only until the cache catches up.
	recentWritesSize = 4096

	// maxConcurrentWrites saturates an API server. With more, the server sends watch events
	// more slowly than the writes cause them, and eventually ends the watch.
	maxConcurrentWrites = 16
)

// StatusWriter updates the status subresource. It skips no-op updates, which
// still cost an API request.
type StatusWriter struct {
	client client.Client
	slots  *semaphore.Weighted // Of maxConcurrentWrites.
	recent *lru.Cache          // uid → stored
	unseen *unseenWrites       // Nil unless skipStale reads it.
}

// stored is the result of a status update.
type stored struct {
	resourceVersion string
	status          any
}

// NewStatusWriter returns a StatusWriter for one kind. The client should read
// from the cache.
func NewStatusWriter(c client.Client) *StatusWriter {
	return &StatusWriter{client: c, slots: semaphore.NewWeighted(maxConcurrentWrites), recent: lru.New(recentWritesSize)}
}

// UpdateIfChanged writes the status if it differs from the stored one. It returns
// a conflict error if obj is stale; the caller must then requeue.
func (s *StatusWriter) UpdateIfChanged(ctx context.Context, obj client.Object, opts ...client.SubResourceUpdateOption) error {
	if s.isStale(obj) {
		// The status may equal the stale cached one and still differ from the stored
		// one, so the write cannot be skipped as a no-op.
		return kerrors.NewConflict(schema.GroupResource{Resource: "status"}, obj.GetName(), errors.New("the cache has not seen the last write yet"))
	}
	if s.isStored(ctx, obj) {
		return nil
	}
	err := s.write(ctx, obj, func() error {
		return s.client.Status().Update(ctx, obj, append(opts, client.FieldOwner(FieldManager))...)
	})
	if err != nil {
		return err
	}
	s.recent.Add(obj.GetUID(), stored{resourceVersion: obj.GetResourceVersion(), status: statusOf(copyOf(obj))})
	return nil
}

// write calls send, which must update obj from the response, within the concurrency
// limit, and remembers the new resourceVersion.
func (s *StatusWriter) write(ctx context.Context, obj client.Object, send func() error) error {
	if err := s.slots.Acquire(ctx, 1); err != nil {
		return errors.Wrap(err, "cannot wait for other writes")
	}
	defer s.slots.Release(1)
	if err := send(); err != nil {
		return err
	}
	s.unseen.add(obj)
	return nil
}

// isStale reports whether obj predates this writer's last update of it.
func (s *StatusWriter) isStale(obj client.Object) bool {
	last, _ := s.recent.Get(obj.GetUID())
	l, ok := last.(stored)
	return ok && predates(obj, l.resourceVersion)
}

func predates(obj client.Object, resourceVersion string) bool {
	order, err := resourceversion.CompareResourceVersion(obj.GetResourceVersion(), resourceVersion)
	return err == nil && order < 0
}

// isStored reports whether the status equals that of the last write or of the
// cached object, at the same resourceVersion.
func (s *StatusWriter) isStored(ctx context.Context, obj client.Object) bool {
	if last, ok := s.recent.Get(obj.GetUID()); ok {
		if l, ok := last.(stored); ok && l.resourceVersion == obj.GetResourceVersion() {
			return equality.Semantic.DeepEqual(l.status, statusOf(obj))
		}
	}
	cached, ok := reflect.New(reflect.TypeOf(obj).Elem()).Interface().(client.Object)
	if !ok {
		return false
	}
	key := types.NamespacedName{Namespace: obj.GetNamespace(), Name: obj.GetName()}
	if err := s.client.Get(ctx, key, cached); err != nil {
		return false // Attempt the write, which reports any real problem.
	}
	return cached.GetUID() == obj.GetUID() &&
		cached.GetResourceVersion() == obj.GetResourceVersion() &&
		equality.Semantic.DeepEqual(statusOf(cached), statusOf(obj))
}

func copyOf(obj client.Object) client.Object {
	c, ok := obj.DeepCopyObject().(client.Object)
	if !ok {
		return obj
	}
	return c
}

// statusOf returns the Status field, which every FinOps kind has.
func statusOf(obj client.Object) any {
	return reflect.ValueOf(obj).Elem().FieldByName("Status").Interface()
}
