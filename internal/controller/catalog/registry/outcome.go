package registry

import (
	"errors"
	"slices"

	kerrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// An outcome is the result of a scan, with the problems of writing it to the API server.
type outcome struct {
	discovery.Result

	// notStarted is true if the registry was not contacted.
	notStarted bool
}

func notStarted(err error) outcome {
	o := outcome{notStarted: true}
	o.fail(entry.ID{}, err)
	return o
}

// fail records a problem.
func (o *outcome) fail(id entry.ID, err error) {
	p := problem.From(err)
	o.Problems = append(o.Problems, discovery.Problem{ID: id, Reason: p.Reason, Message: p.Message})
	o.Complete = o.Complete && !makesIncomplete(p.Reason)
	o.RetryAfter = max(o.RetryAfter, p.RetryAfter)
}

// transient reports whether to retry before the next regular scan. Credentials that the
// registry rejected are not retried, because that could lock the account.
func (o *outcome) transient() bool {
	return o.notStarted || slices.ContainsFunc(o.Problems, func(p discovery.Problem) bool {
		return p.Reason == problem.RegistryUnreachable || p.Reason == v1alpha1.ReasonWriteFailed
	})
}

// makesIncomplete reports whether a request to the registry or the API server failed.
func makesIncomplete(reason problem.Reason) bool {
	return reason.RequestFailed() || reason == v1alpha1.ReasonWriteFailed
}

// apiProblem classifies an error of the API server as a rejection or a transient failure.
func apiProblem(err error) *problem.Error {
	if classified, ok := errors.AsType[*problem.Error](err); ok {
		return classified
	}
	if kerrors.IsInvalid(err) || kerrors.IsBadRequest(err) || kerrors.IsForbidden(err) || kerrors.IsRequestEntityTooLargeError(err) {
		return problem.New(problem.RejectedByAPI, "%v", err)
	}
	return problem.New(v1alpha1.ReasonWriteFailed, "%v", err)
}
