// Package kube holds the helpers for the Kubernetes API that billing and the catalog share.
package kube

import "k8s.io/client-go/util/retry"

// RetryOnConflict retries change a few times while it returns a conflict, and returns
// the error of the last attempt. Use it instead of client-go's function, which reports
// success if an attempt timed out or was canceled.
func RetryOnConflict(change func() error) error {
	var last error
	_ = retry.RetryOnConflict(retry.DefaultRetry, func() error { //nolint:forbidigo // This is the safe wrapper.
		last = change()
		return last
	})
	return last
}
