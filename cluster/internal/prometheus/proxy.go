package prometheus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"time"
)

// A State is how a Server treats queries.
type State struct {
	Down  bool          // Connections are closed without a response.
	Delay time.Duration // A request waits this long, or until the state changes.
}

const (
	statePath = "/harness/state"
	loadPath  = "/harness/load"
)

// SetState changes the state of the Server at the base URL server.
func SetState(ctx context.Context, server string, state State) error {
	query := url.Values{"delay": {state.Delay.String()}}
	if state.Down {
		query.Set("down", "true")
	}
	_, err := post(ctx, server+statePath+"?"+query.Encode(), nil)
	return err
}

// Load stores a series file in the Server at the base URL server, in any state,
// and returns a summary. Relative times count from the start of now's hour. An
// invalid file stores nothing.
func Load(ctx context.Context, server string, file io.Reader, now time.Time) (string, error) {
	return post(ctx, server+loadPath+"?"+url.Values{"now": {now.Format(time.RFC3339)}}.Encode(), file)
}

func post(ctx context.Context, address string, body io.Reader) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, body)
	if err != nil {
		return "", err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode/100 != 2 {
		return "", errors.New(strings.TrimSpace(string(text)))
	}
	return string(text), err
}

// A proxy forwards requests to Prometheus as its state allows.
type proxy struct {
	forward *httputil.ReverseProxy
	store   *store

	mu      sync.Mutex
	state   State
	changed chan struct{} // Closed when state changes.
}

func newProxy(address string) http.Handler {
	target := &url.URL{Scheme: "http", Host: address}
	p := &proxy{forward: httputil.NewSingleHostReverseProxy(target), store: newStore(target.String()), changed: make(chan struct{})}
	p.forward.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, err error) {
		http.Error(w, err.Error(), http.StatusBadGateway)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("POST "+statePath, p.setState)
	mux.HandleFunc("POST "+loadPath, p.load)
	mux.HandleFunc("/", p.query)
	return mux
}

func (p *proxy) current() (State, <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.state, p.changed
}

func (p *proxy) query(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body) // The body must be drained for a disconnect to cancel the context.
	if err != nil {
		return
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	for {
		state, changed := p.current()
		if state.Down {
			panic(http.ErrAbortHandler)
		}
		select {
		case <-time.After(state.Delay):
			p.forward.ServeHTTP(w, r)
			return
		case <-r.Context().Done():
			return
		case <-changed:
		}
	}
}

func (p *proxy) setState(w http.ResponseWriter, r *http.Request) {
	delay, err := time.ParseDuration(r.FormValue("delay"))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	close(p.changed)
	p.state = State{Down: r.FormValue("down") != "", Delay: delay}
	p.changed = make(chan struct{})
}

func (p *proxy) load(w http.ResponseWriter, r *http.Request) {
	summary, err := p.loadFile(r)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	_, _ = fmt.Fprint(w, summary)
}

func (p *proxy) loadFile(r *http.Request) (string, error) {
	now, err := time.Parse(time.RFC3339, r.URL.Query().Get("now"))
	if err != nil {
		return "", err
	}
	text, err := io.ReadAll(io.LimitReader(r.Body, maxFileBytes+1))
	if err != nil {
		return "", err
	}
	lines, err := parse(text, now)
	if err != nil {
		return "", err
	}
	return summarize(lines), p.store.add(r.Context(), lines)
}

// summarize shows which times a file's notation stands for.
func summarize(lines []series) string {
	names := map[string]bool{}
	count := 0
	first := lines[0].samples[0].time
	last := lines[0].samples[0].time
	for _, s := range lines {
		names[s.labels] = true
		count += len(s.samples)
		first = min(first, s.samples[0].time)
		last = max(last, s.samples[len(s.samples)-1].time)
	}
	return fmt.Sprintf("loaded %d samples of %d series from %s to %s", count, len(names), formatTime(first), formatTime(last))
}

func formatTime(milliseconds int64) string {
	return time.UnixMilli(milliseconds).UTC().Format(time.RFC3339Nano)
}
