package catalogapitest

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"testing"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// Wait reloads obj until it exists and check returns nil.
func Wait(t testing.TB, c client.Reader, obj client.Object, check func() error) {
	t.Helper()
	key := client.ObjectKeyFromObject(obj)
	apitest.Eventually(t, describe(obj), func(ctx context.Context) error {
		if err := c.Get(ctx, key, obj); err != nil {
			return err
		}
		return check()
	})
}

// WaitCondition reloads obj until it has the condition for its current generation,
// and returns the condition. An empty reason matches any.
func WaitCondition(t testing.TB, c client.Reader, obj client.Object, conditionType string, status metav1.ConditionStatus, reason string) metav1.Condition {
	t.Helper()
	var got *metav1.Condition
	Wait(t, c, obj, func() error {
		conditions, err := Conditions(obj)
		if err != nil {
			return err
		}
		got = meta.FindStatusCondition(conditions, conditionType)
		if got == nil || got.Status != status || (reason != "" && got.Reason != reason) || got.ObservedGeneration != obj.GetGeneration() {
			return fmt.Errorf("want %s=%s %s at generation %d, got %+v", conditionType, status, reason, obj.GetGeneration(), conditions)
		}
		return nil
	})

	return *got
}

// Conditions returns the status.conditions of obj.
func Conditions(obj client.Object) ([]metav1.Condition, error) {
	var decoded struct {
		Status struct {
			Conditions []metav1.Condition `json:"conditions"`
		} `json:"status"`
	}
	text, err := json.Marshal(obj)
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &decoded); err != nil {
		return nil, err
	}
	return decoded.Status.Conditions, nil
}

// WaitGone waits until obj no longer exists.
func WaitGone(t testing.TB, c client.Reader, obj client.Object) {
	t.Helper()
	key := client.ObjectKeyFromObject(obj)
	apitest.Eventually(t, "the deletion of "+describe(obj), func(ctx context.Context) error {
		if err := c.Get(ctx, key, obj); err != nil {
			return client.IgnoreNotFound(err)
		}
		return fmt.Errorf("it exists with finalizers %v", obj.GetFinalizers())
	})
}

// Update reloads obj, calls change and writes obj back. It retries on conflicts.
func Update(t testing.TB, c client.Client, obj client.Object, change func()) {
	t.Helper()
	update(t, c, obj, change, func() error { return c.Update(t.Context(), obj) })
}

// UpdateStatus is like [Update] for the status subresource.
func UpdateStatus(t testing.TB, c client.Client, obj client.Object, change func()) {
	t.Helper()
	update(t, c, obj, change, func() error { return c.Status().Update(t.Context(), obj) })
}

func update(t testing.TB, c client.Reader, obj client.Object, change func(), write func() error) {
	t.Helper()
	Wait(t, c, obj, func() error {
		change()
		err := write()
		if err != nil && !kerrors.IsConflict(err) {
			t.Fatalf("cannot update %s: %v", describe(obj), err)
		}
		return err
	})
}

func describe(obj client.Object) string {
	return reflect.TypeOf(obj).Elem().Name() + " " + client.ObjectKeyFromObject(obj).String()
}
