package costjob

import (
	"fmt"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// Event reasons of a CostJob.
const (
	reasonIntervalNotRecognised event.Reason = "IntervalNotRecognised"
	reasonNameTooLong           event.Reason = "NameTooLong"
	reasonNameConflict          event.Reason = "NameConflict"
	reasonImageMissing          event.Reason = "OperatorImageMissing"
	reasonAccountElsewhere      event.Reason = "ServiceAccountElsewhere"
	reasonCredentialsWithheld   event.Reason = "CredentialsWithheld"
	reasonRunSilent             event.Reason = "RunSilent"
	reasonSecretMissing         event.Reason = "MountedSecretMissing"
	reasonSecretNotAdopted      event.Reason = "SecretNotAdopted"
	reasonSourceNotConfigured   event.Reason = "SourceNotConfigured"
)

// A configError prevents the creation of a CronJob until the user fixes it.
type configError struct {
	reason  event.Reason
	message string
}

func (r *configError) Error() string { return "cannot create a CronJob: " + r.message }

// reportConfigError sets Ready to False and records one event for a configError.
// Other errors, such as failed reads, leave Ready unchanged.
func (e *external) reportConfigError(j *v1alpha1.CostJob, err error) {
	var r *configError
	if !errors.As(err, &r) {
		return
	}
	j.Report(notScheduled(r))
	synced := apimeta.FindStatusCondition(j.Status.Conditions, v1alpha1.TypeSynced)
	if synced != nil && strings.HasSuffix(synced.Message, r.Error()) {
		return
	}
	e.record.Event(j, event.Warning(r.reason, r))
}

// warn sets a condition to False, and records an event if its message changed.
func (e *external) warn(j *v1alpha1.CostJob, condition string, reason event.Reason, problem error) {
	if c := apimeta.FindStatusCondition(j.Status.Conditions, condition); c == nil || c.Message != problem.Error() {
		e.record.Event(j, event.Warning(reason, problem))
	}
	j.Report(metav1.Condition{Type: condition, Status: metav1.ConditionFalse, Reason: string(reason), Message: problem.Error()})
}

func intervalNotRecognised(j *v1alpha1.CostJob, schedule string) event.Event {
	return event.Warning(reasonIntervalNotRecognised,
		fmt.Errorf("interval %s is not supported, using the schedule %q; set spec.interval to 1m, 5m, 1h, 6h, 12h or 24h", j.Spec.Interval.Duration, schedule))
}

func accountElsewhere(j *v1alpha1.CostJob, namespace string) event.Event {
	return event.Warning(reasonAccountElsewhere,
		fmt.Errorf("the default ServiceAccount of the pods is in namespace %q; specify a ServiceAccount from namespace %q in annotation %s",
			namespace, j.Namespace, v1alpha1.AnnotationServiceAccount))
}

func secretNotAdopted(name string) event.Event {
	return event.Warning(reasonSecretNotAdopted,
		fmt.Errorf("keeping Secret %q, which has no owner and differs from the controller's connection string; "+
			"delete it to use the controller's, or remove its label %s if the difference is intended", name, labelManagedBy))
}
