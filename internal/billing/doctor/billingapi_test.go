package doctor

import (
	"context"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

var errForbidden = apierrors.NewForbidden(schema.GroupResource{}, "", nil)

// A tenantClient may not read APIServices.
type tenantClient struct{ client.Client }

func (tenantClient) Get(context.Context, client.ObjectKey, client.Object, ...client.GetOption) error {
	return errForbidden
}

func TestReportDecidesTheAPICheckOfATenant(t *testing.T) {
	for want, err := range map[Status]error{
		OK: nil, Skipped: errForbidden, Warn: apierrors.NewTooManyRequests("busy", 1), Fail: apierrors.NewServiceUnavailable("no database"),
	} {
		c := checker{Installation: Installation{Cluster: tenantClient{}, RequestReport: func(context.Context) error { return err }}}
		if got := c.apiService(t.Context()); got.Status != want {
			t.Errorf("after %v: got %+v, want %s", err, got, want)
		}
	}
}
