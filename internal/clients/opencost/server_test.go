package opencost

import (
	"bufio"
	"bytes"
	"iter"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// collect runs q against handler and returns all items, or none on error.
func collect(t *testing.T, handler http.HandlerFunc, q Query, o Options) ([]Allocation, error) {
	t.Helper()

	return all(newClient(t, handler, o).Allocations(t.Context(), q))
}

// all drains a sequence, discarding its items on error.
func all(response iter.Seq2[Allocation, error]) ([]Allocation, error) {
	var items []Allocation
	for a, err := range response {
		if err != nil {
			return nil, err
		}
		items = append(items, a)
	}
	return items, nil
}

func newClient(t *testing.T, handler http.HandlerFunc, o Options) *Client {
	t.Helper()

	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)

	client, err := New(server.URL+"/prefix/", o)
	if err != nil {
		t.Fatal(err)
	}
	return client
}

func write(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(body))
	}
}

// replay serves a raw HTTP response recorded with curl.
func replay(t *testing.T, recorded []byte) http.HandlerFunc {
	t.Helper()

	head, rest, _ := bytes.Cut(recorded, []byte("\r\n\r\n"))
	return func(w http.ResponseWriter, _ *http.Request) {
		response, err := http.ReadResponse(bufio.NewReader(bytes.NewReader(append(head, "\r\n\r\n"...))), nil)
		if err != nil {
			t.Errorf("cannot read the recorded response: %v", err)
			return
		}
		defer response.Body.Close() //nolint:errcheck // It is empty.

		for _, name := range []string{"Content-Type", "Location", "Allow"} {
			if value := response.Header.Get(name); value != "" {
				w.Header().Set(name, value)
			}
		}
		w.WriteHeader(response.StatusCode)
		_, _ = w.Write(rest)
	}
}

// hangUp resets the connection.
func hangUp(w http.ResponseWriter, _ *http.Request) {
	connection, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		panic(err)
	}
	if tcp, ok := connection.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0)
	}
	_ = connection.Close()
}

// neverRespond blocks until the client disconnects.
func neverRespond(_ http.ResponseWriter, r *http.Request) {
	<-r.Context().Done()
}

// drip sends the first 100 bytes of body one at a time, then blocks until the client
// disconnects.
func drip(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		for n := range 100 {
			_, _ = w.Write([]byte(body[n : n+1]))
			_ = http.NewResponseController(w).Flush()
		}
		<-r.Context().Done()
	}
}

// firstItem returns the key and value of a recorded item: a Job container that ran for
// five minutes.
func firstItem(t *testing.T) []byte {
	t.Helper()

	whole := readFile(t, "hour10-ns-pod-container.json")
	from := bytes.Index(whole, []byte(`"batch/etl`))
	to := bytes.Index(whole, []byte(`,"batch/legacy`))
	return whole[from:to]
}

// responseWith wraps items in a successful response.
func responseWith(items string) string {
	return `{"code":200,"status":"success","data":[{` + items + `}]}`
}

// responseReplacing returns a response with item, in which old is replaced once. It
// panics if item does not contain old.
func responseReplacing(item, old, replacement string) string {
	if !strings.Contains(item, old) {
		panic("the item does not hold " + old)
	}
	return responseWith(strings.Replace(item, old, replacement, 1))
}

func readFile(t testing.TB, name string) []byte {
	t.Helper()

	content, err := os.ReadFile(filepath.Join("testdata", filepath.FromSlash(name)))
	if err != nil {
		t.Fatal(err)
	}
	return content
}
