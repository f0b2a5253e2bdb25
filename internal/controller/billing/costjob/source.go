package costjob

import (
	"cmp"
	"context"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	batchv1 "k8s.io/api/batch/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/controller/billing/opencost"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

const (
	dataSourceVariable = "OPENCOST_DATA_SOURCE"

	// typeDataSourceVerified is present only while it is False.
	typeDataSourceVerified = "DataSourceVerified"

	reasonDataSourceMismatch event.Reason = "DataSourceMismatch"
	reasonDataSourceUnknown  event.Reason = "DataSourceUnknown"
)

// dataSource returns OPENCOST_DATA_SOURCE for the pods of a CostJob, empty for their
// default. The variable says whether OpenCost reads Prometheus or its own collector,
// which average CPU differently. A wrong value misprices short-lived pods
// permanently, so doubts are reported on the CostJob, and a failed read keeps the
// value of the current CronJob, which may be nil.
func (e *external) dataSource(ctx context.Context, j *v1alpha1.CostJob, current *batchv1.CronJob) (string, error) {
	set := e.settings.Variables[dataSourceVariable]
	installation := e.settings.OpenCost
	if !objects.QueriesOpenCost(j) || !installation.Exists() {
		apimeta.RemoveStatusCondition(&j.Status.Conditions, typeDataSourceVerified)
		return set, nil
	}

	derived, err := installation.DataSource(ctx, e.live)
	transient := err != nil && !kerrors.IsNotFound(err) && !kerrors.IsForbidden(err) && !errors.Is(err, opencost.ErrUnresolved)
	source := cmp.Or(set, string(derived), variable(current, dataSourceVariable))
	switch {
	case transient && source == "":
		return "", errors.Wrap(err, "cannot derive "+dataSourceVariable)
	case transient: // Keep the condition until the next reconcile.
	case err != nil && set == "":
		e.warn(j, typeDataSourceVerified, reasonDataSourceUnknown, fmt.Errorf("assuming data source %q; set %s on the controller: %w",
			cmp.Or(source, string(collection.SourcePrometheus)), dataSourceVariable, err))
	case err == nil && source != string(derived):
		e.warn(j, typeDataSourceVerified, reasonDataSourceMismatch, fmt.Errorf(
			"%s is %q, but Deployment %s/%s uses %q: CPU of pods that run for part of an hour is billed incorrectly; unset or correct the variable on the controller",
			dataSourceVariable, set, installation.Namespace, installation.Deployment, derived))
	default:
		apimeta.RemoveStatusCondition(&j.Status.Conditions, typeDataSourceVerified)
	}

	return source, nil
}
