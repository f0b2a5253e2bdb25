package demo

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/billingapi"
	"github.com/provider-finops/provider-finops/cluster/process"
)

const pageGrace = 5 * time.Second

// pageURL matches the line that "kubectl finops ui" prints.
var pageURL = regexp.MustCompile(`(?m)^(http://\S+)\n`)

// A web runs the billing API and "kubectl finops ui". Both are restarted to set their
// clocks, which changes the page's URL, so a proxy serves it at a constant one.
type web struct {
	url string // Of the proxy. Empty without the plugin.

	api   *billingapi.Server
	spec  func(args ...string) process.Spec
	proxy *http.Server

	mu     sync.RWMutex // Held for writing during a restart, so that requests wait.
	page   *process.Process
	target *url.URL
}

// startWeb installs the billing API and, with the plugin, serves the page.
func (d *demo) startWeb(ctx context.Context) error {
	w := &web{api: billingapi.New(d.Product, d.Product.Now), spec: d.pluginSpec}
	d.web = w
	if _, err := w.api.StartProcess(ctx); err != nil {
		return err
	}
	if !d.hasPlugin() {
		return nil
	}
	if err := w.startPage(ctx); err != nil {
		return err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("cannot serve the page: %w", err)
	}
	w.url = "http://" + listener.Addr().String() + w.target.Path
	w.proxy = &http.Server{Handler: w.handler(w.target.Path), ReadHeaderTimeout: time.Minute}
	go func() { _ = w.proxy.Serve(listener) }() // Clients report any failure to serve.
	return nil
}

// handler forwards the requests under prefix, which is the token of the first page. It
// keeps the Host header, which the page checks.
func (w *web) handler(prefix string) http.Handler {
	proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		w.mu.RLock()
		defer w.mu.RUnlock()
		r.Out.URL.Scheme = w.target.Scheme
		r.Out.URL.Host = w.target.Host
		if rest, ok := strings.CutPrefix(r.In.URL.Path, prefix); ok {
			r.Out.URL.Path = w.target.Path + rest
		}
	}}
	proxy.ErrorHandler = func(out http.ResponseWriter, _ *http.Request, err error) {
		http.Error(out, err.Error(), http.StatusBadGateway)
	}
	return proxy
}

func (w *web) startPage(ctx context.Context) error {
	spec := w.spec("ui", "-A")
	spec.Name = "page"
	if w.page != nil {
		w.page.Stop(pageGrace)
		_ = os.Remove(w.page.Log()) // It has the old URL, and is missing only if a user removed it.
	}
	page, err := process.Start(spec)
	if err != nil {
		return err
	}
	w.page = page
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	return process.WaitFor(ctx, "the web page", func(context.Context) error {
		log, err := os.ReadFile(page.Log())
		found := pageURL.FindSubmatch(log)
		if found == nil {
			return errors.Join(errors.New("it has printed no URL"), err)
		}
		w.target, err = url.Parse(string(found[1]))
		return err
	}, page)
}

// restart sets the clocks of the API and the page to the simulated time.
func (w *web) restart(ctx context.Context) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err := w.api.Restart(ctx); err != nil {
		return err
	}
	if w.page == nil {
		return nil
	}
	return w.startPage(ctx)
}

func (w *web) stop() {
	if w.proxy != nil {
		_ = w.proxy.Close()
	}
	if w.page != nil {
		w.page.Stop(pageGrace)
	}
	w.api.Stop()
}
