package meters

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

type request struct {
	method, uri string
	header      http.Header
	form        []byte
}

// record returns the queries that run sends to the URL that it is given, a proxy for server.
func record(server string, run func(proxy string) error) (requests []request, _ error) {
	target, err := url.Parse(server)
	if err != nil {
		return nil, err
	}
	var mutex sync.Mutex
	proxy := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		if r.Out.Body == nil { // Only queries have a body.
			return
		}
		form, _ := io.ReadAll(r.Out.Body) // A short body fails the request.
		r.Out.Body = io.NopCloser(bytes.NewReader(form))
		mutex.Lock()
		defer mutex.Unlock()
		requests = append(requests, request{method: r.In.Method, uri: r.In.RequestURI, header: r.In.Header.Clone(), form: form})
	}})
	err = run(proxy.URL)
	proxy.Close()
	return requests, err
}

// download sends the requests, some at once, and discards the responses without parsing them.
func download(ctx context.Context, server string, requests []request, atOnce int) (time.Duration, error) {
	start := time.Now()
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(atOnce)
	for _, r := range requests {
		group.Go(func() error { return r.send(ctx, server) })
	}
	err := group.Wait()
	return time.Since(start), err
}

func (r request) send(ctx context.Context, server string) error {
	again, err := http.NewRequestWithContext(ctx, r.method, server+r.uri, bytes.NewReader(r.form))
	if err != nil {
		return err
	}
	again.Header = r.header
	response, err := http.DefaultClient.Do(again)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("cannot repeat a query: %s", response.Status)
	}
	return nil
}
