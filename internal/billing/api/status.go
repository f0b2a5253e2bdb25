package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

var errNoStore = errors.New("cannot open the database")

var reasons = map[int32]metav1.StatusReason{
	http.StatusBadRequest:          metav1.StatusReasonBadRequest,
	http.StatusUnauthorized:        metav1.StatusReasonUnauthorized,
	http.StatusForbidden:           metav1.StatusReasonForbidden,
	http.StatusNotFound:            metav1.StatusReasonNotFound,
	http.StatusMethodNotAllowed:    metav1.StatusReasonMethodNotAllowed,
	http.StatusUnprocessableEntity: metav1.StatusReasonInvalid,
	http.StatusTooManyRequests:     metav1.StatusReasonTooManyRequests,
	http.StatusInternalServerError: metav1.StatusReasonInternalError,
	http.StatusServiceUnavailable:  metav1.StatusReasonServiceUnavailable,
	http.StatusGatewayTimeout:      metav1.StatusReasonTimeout,
}

// A StatusError is an error that is meant for the caller. It differs from client-go's
// type so that errors of the server's own Kubernetes requests are never passed on.
type StatusError struct{ ErrStatus metav1.Status }

func (e *StatusError) Error() string { return e.ErrStatus.Message }

// Status lets functions such as apierrors.IsForbidden inspect the error.
func (e *StatusError) Status() metav1.Status { return e.ErrStatus }

// Errorf returns an error with an HTTP status code.
func Errorf(code int32, format string, args ...any) *StatusError {
	return &StatusError{metav1.Status{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Status"},
		Status:   metav1.StatusFailure, Code: code, Reason: reasons[code], Message: fmt.Sprintf(format, args...),
		Details: &metav1.StatusDetails{Group: Group},
	}}
}

// WriteStatus responds with a Kubernetes Status object.
func WriteStatus(w http.ResponseWriter, err *StatusError) {
	setHeaders(w)
	w.Header().Del("Content-Disposition")
	if err.ErrStatus.Code == http.StatusTooManyRequests {
		w.Header().Set("Retry-After", "1")
	}
	w.WriteHeader(int(err.ErrStatus.Code))
	_ = json.NewEncoder(w).Encode(err.ErrStatus) //nolint:errchkjson // It fails only if the caller is gone.
}

// expectedStatus converts an error that the request caused. It returns nil for others.
func expectedStatus(err error) *StatusError {
	if status, ok := errors.AsType[*StatusError](err); ok {
		return status
	}
	if refusal, ok := errors.AsType[*bill.RefusalError](err); ok {
		status := Errorf(http.StatusUnprocessableEntity, "%v", refusal)
		details := status.ErrStatus.Details
		for _, b := range refusal.Blockers {
			details.Causes = append(details.Causes, metav1.StatusCause{Type: metav1.CauseType(b.Reason), Field: b.Subject, Message: b.Message})
		}
		return status
	}
	if errors.Is(err, store.ErrNotFound) {
		return Errorf(http.StatusNotFound, "%v", err)
	}
	return nil
}

// billingError returns the error that a Database would have returned.
func (e *StatusError) billingError() error {
	if e.ErrStatus.Code == http.StatusBadRequest {
		return &bill.InputError{Err: e}
	}
	if e.ErrStatus.Code != http.StatusUnprocessableEntity || e.ErrStatus.Details == nil {
		return e
	}
	refusal := &bill.RefusalError{}
	for _, c := range e.ErrStatus.Details.Causes {
		refusal.Blockers = append(refusal.Blockers, bill.Blocker{Reason: string(c.Type), Subject: c.Field, Message: c.Message})
	}
	return refusal
}

// failureStatus classifies an unexpected error without quoting it.
func failureStatus(ctx context.Context, err error) *StatusError {
	switch {
	case ctx.Err() != nil:
		return Errorf(http.StatusGatewayTimeout, "the report took too long; select a shorter period or fewer namespaces, or use kubectl finops --database")
	case isOutage(err):
		return Errorf(http.StatusServiceUnavailable, "the billing data is unavailable; try again later")
	}
	return Errorf(http.StatusInternalServerError, "the billing API cannot compute the report")
}

func isOutage(err error) bool {
	if errors.Is(err, errNoStore) || errors.As(err, new(*pgconn.ConnectError)) {
		return true
	}
	if rejected, ok := errors.AsType[*pgconn.PgError](err); ok {
		code := rejected.Code
		return pgerrcode.IsConnectionException(code) || pgerrcode.IsOperatorIntervention(code) || pgerrcode.IsInsufficientResources(code) ||
			pgerrcode.IsTransactionRollback(code) || code == pgerrcode.LockNotAvailable
	}
	return errors.As(err, new(net.Error)) || errors.Is(err, io.ErrUnexpectedEOF) || pgconn.SafeToRetry(err)
}
