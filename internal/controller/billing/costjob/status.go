package costjob

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// scheduled returns the Ready condition for an up-to-date CronJob.
func (e *external) scheduled() metav1.Condition {
	return v1alpha1.Ready(v1alpha1.ReasonScheduled, fmt.Sprintf("CronJob %q runs at %q", e.next.wanted.Name, e.next.wanted.Spec.Schedule))
}

// notScheduled returns a False Ready condition with the error as its message.
func notScheduled(err error) metav1.Condition {
	return v1alpha1.NotReady(v1alpha1.ReasonNotScheduled, err.Error())
}
