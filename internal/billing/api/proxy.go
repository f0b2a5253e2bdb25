package api

import (
	"io"
	"net/http"
)

// Proxy returns a handler that forwards requests for the billing resources, and no
// others, with the Client's credentials. It drops all request headers, because they
// could impersonate another user.
func (c *Client) Proxy() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, _, err := parseRoute(r); err != nil {
			WriteStatus(w, expectedStatus(err))
			return
		}
		response, status := c.send(r.Context(), r.URL.Path+"?"+r.URL.RawQuery)
		if status != nil {
			if status.ErrStatus.Code == http.StatusUnauthorized {
				status.ErrStatus.Message += "; the kubeconfig's credentials may have expired: log in again, and restart kubectl finops ui"
			}
			WriteStatus(w, status)
			return
		}
		defer func() { _ = response.Body.Close() }()
		relay(w, response)
	})
}

// relay streams a successful response.
func relay(w http.ResponseWriter, response *http.Response) {
	setHeaders(w)
	for _, name := range []string{"Content-Type", "Content-Disposition", "Warning"} {
		w.Header()[name] = response.Header[name]
	}
	if _, err := io.Copy(w, response.Body); err != nil {
		panic(http.ErrAbortHandler) // A partial download must fail for the caller too.
	}
}
