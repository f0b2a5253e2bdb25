// Package apiproxy records the Kubernetes API requests of a process under test.
package apiproxy

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// A Request is an API request and the status of its response.
type Request struct {
	Method string // The HTTP method, or WATCH.
	Path   string
	Status int
}

// A Recorder is a loopback proxy that records the API requests of another process.
type Recorder struct {
	server *httptest.Server

	mu       sync.Mutex
	requests []Request
}

// NewRecorder starts a proxy that sends requests with cfg, and writes a kubeconfig
// for the proxy to file. The caller must close it.
func NewRecorder(cfg *rest.Config, file string) (*Recorder, error) {
	target, err := url.Parse(cfg.Host)
	if err != nil {
		return nil, err
	}
	next, err := rest.TransportFor(cfg)
	if err != nil {
		return nil, err
	}
	r := &Recorder{}
	r.server = httptest.NewServer(&httputil.ReverseProxy{
		Rewrite:   func(p *httputil.ProxyRequest) { p.SetURL(target) },
		Transport: next, ModifyResponse: r.record,
		ErrorLog: log.New(io.Discard, "", 0), // Watches are canceled when the process exits.
	})
	err = clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{"proxy": {Server: r.server.URL}},
		Contexts:       map[string]*clientcmdapi.Context{"proxy": {Cluster: "proxy"}},
		CurrentContext: "proxy",
	}, file)
	if err != nil {
		r.Close()
		return nil, err
	}

	return r, nil
}

func (r *Recorder) record(response *http.Response) error {
	request := Request{Method: response.Request.Method, Path: response.Request.URL.Path, Status: response.StatusCode}
	if response.Request.URL.Query().Get("watch") == "true" {
		request.Method = "WATCH"
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.requests = append(r.requests, request)

	return nil
}

// Take returns the requests since the last call.
func (r *Recorder) Take() []Request {
	r.mu.Lock()
	defer r.mu.Unlock()
	requests := r.requests
	r.requests = nil

	return requests
}

// Close ends open watches and stops the proxy.
func (r *Recorder) Close() {
	r.server.CloseClientConnections()
	r.server.Close()
}
