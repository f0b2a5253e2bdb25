package opencost

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// hour10 is the query of most recorded responses.
var hour10 = Query{
	Start:      time.Date(2026, 11, 29, 10, 0, 0, 0, time.UTC),
	End:        time.Date(2026, 11, 29, 11, 0, 0, 0, time.UTC),
	Aggregate:  "namespace,pod,container",
	Step:       "1h",
	Resolution: "1m",
}

// TestRecordedErrors reads every recorded error of a real server.
func TestRecordedErrors(t *testing.T) {
	cases := map[string]error{
		"accumulate-zero-width":       ErrStatus,
		"accumulateby-day-wrong-step": ErrStatus,
		"accumulateby-unknown":        ErrStatus,
		"assets-window-garbage":       ErrStatus,
		"head-method":                 ErrStatus,
		"not-found":                   ErrStatus,
		"parc-without-idle":           ErrStatus,
		"post-method":                 ErrStatus,
		"prometheus-down":             ErrStatus,
		"resolution-negative":         ErrStatus,
		"resolution-zero":             ErrStatus,
		"step-negative":               ErrStatus,
		"step-zero":                   ErrStatus,
		"trailing-slash":              ErrStatus, // Redirects are not followed.
		"window-end-before-start":     ErrStatus,
		"window-fraction":             ErrStatus, // The body has two documents, but the status is checked first.
		"window-garbage":              ErrStatus,
		"window-missing":              ErrStatus,
		"window-offset-zone":          ErrStatus,

		"resolution-larger-than-window": nil, // OpenCost accepts this.

		"summary-window-garbage": errNoResponse,            // The handler panicked: the connection was closed.
		"window-impossible-date": context.DeadlineExceeded, // OpenCost sent nothing for 400 s.
	}

	files, err := filepath.Glob("testdata/errors/*.http")
	if err != nil || len(files) != len(cases) {
		t.Fatalf("%d recorded errors (%v), want one for each of %d cases", len(files), err, len(cases))
	}

	for name, want := range cases {
		t.Run(name, func(t *testing.T) {
			recorded := readFile(t, "errors/"+name+".http")
			handler := replay(t, recorded)
			timeout := time.Minute
			switch {
			case errors.Is(want, errNoResponse):
				handler = hangUp
			case errors.Is(want, context.DeadlineExceeded):
				handler, timeout = neverRespond, 50*time.Millisecond
			}

			got, err := collect(t, handler, hour10, Options{Timeout: timeout})
			switch {
			case want == nil:
				if err != nil || len(got) != 1 {
					t.Fatalf("%d items and %v, want the one item", len(got), err)
				}
			case errors.Is(want, errNoResponse):
				if responseErr := (*ResponseError)(nil); err == nil || errors.As(err, &responseErr) {
					t.Fatalf("got %v, want an error about the connection", err)
				}
			case !errors.Is(err, want):
				t.Fatalf("got %v, want %v", err, want)
			}

			if err != nil && len(err.Error()) > 1000 {
				t.Errorf("the error is %d bytes long: %s", len(err.Error()), err)
			}
		})
	}
}

// errNoResponse marks cases in which the connection closes without a response.
var errNoResponse = errors.New("no response")

// TestResponseValidation serves each body with HTTP status 200.
func TestResponseValidation(t *testing.T) {
	item := string(firstItem(t))
	var volumes strings.Builder
	for n := range 40_000 {
		fmt.Fprintf(&volumes, `"cluster=cluster-one:name=pvc-%08d":{"byteHours":53687091200,"cost":0.002739726,"providerID":"vol-%[1]d","adjustment":0},`, n)
	}

	cases := map[string]struct {
		reason string
		body   string
		items  int
		want   error
	}{
		"NoItems":      {reason: "An hour without workloads or without data is empty.", body: `{"code":200,"data":[{}]}`},
		"NullSet":      {reason: "A set that held only idle cost is null.", body: `{"code":200,"data":[null]}`},
		"NoSet":        {reason: "A zero-width window has no set.", body: `{"code":200,"data":[]}`},
		"NullData":     {reason: "A nil range is encoded as null.", body: `{"code":200,"data":null}`},
		"OneItem":      {reason: "One set with one item.", body: `{"code":200,"data":[{` + item + `}]}`, items: 1},
		"ManyVolumes":  {reason: "One large item lists all unmounted volumes.", body: responseReplacing(item, `"pvs":null`, `"pvs":{`+strings.TrimSuffix(volumes.String(), ",")+`}`), items: 1},
		"OtherOrder":   {reason: "Members may come in any order.", body: `{"data":[{` + item + `}],"warning":"w","code":200}` + "\n", items: 1},
		"CodeInBody":   {reason: "An error code is detected despite HTTP status 200.", body: `{"code":500,"data":null,"message":"Error: x"}`, want: ErrCode},
		"CodeAfter":    {reason: "An error code after the data invalidates the items.", body: `{"data":[{` + item + `}],"code":500}`, want: ErrCode},
		"CodeText":     {reason: "The code must be a number.", body: `{"code":"200","data":[{}]}`, want: ErrCode},
		"NoCode":       {reason: "The code is required.", body: `{"data":[{}]}`, want: ErrCode},
		"NoData":       {reason: "The data member is required.", body: `{"code":200}`, want: ErrShape},
		"Empty":        {reason: "OpenCost sends an empty body if it cannot marshal a number.", body: ``, want: ErrMalformed},
		"Space":        {reason: "A body with only whitespace is rejected.", body: "\n", want: ErrMalformed},
		"HTML":         {reason: "A proxy's error page is rejected.", body: `<html><body>502 Bad Gateway</body></html>`, want: ErrMalformed},
		"Text":         {reason: "Text before the document is rejected.", body: "Invalid 'window'\n" + `{"code":200,"data":[{}]}`, want: ErrMalformed},
		"Trailing":     {reason: "A second document is rejected.", body: `{"code":200,"data":[{}]}{"code":500}`, want: ErrMalformed},
		"TrailingText": {reason: "Text after the document is rejected.", body: `{"code":200,"data":[{}]}x`, want: ErrMalformed},
		"CutAfterItem": {reason: "Truncation after an item must not be mistaken for the end of the set.", body: `{"code":200,"data":[{` + item, want: ErrMalformed},
		"CutAfterSet":  {reason: "Truncation before the last brace is detected.", body: `{"code":200,"data":[{` + item + `}]`, want: ErrMalformed},
		"TwoSets":      {reason: "Multiple sets indicate a wrong step.", body: `{"code":200,"data":[{},{}]}`, want: ErrShape},
		"NoArray":      {reason: "The summary endpoint's format is rejected.", body: `{"code":200,"data":{"sets":[]}}`, want: ErrShape},
		"NoObject":     {reason: "A set must be an object.", body: `{"code":200,"data":["x"]}`, want: ErrShape},
		"Array":        {reason: "The response must be an object.", body: `[]`, want: ErrShape},
		"Null":         {reason: "The response must not be null.", body: `null`, want: ErrShape},

		"SameKeyTwice":    {reason: "Duplicate keys make the usage ambiguous.", body: responseWith(item + `,` + item), want: ErrMalformed},
		"SameMemberTwice": {reason: "Duplicate members of an item are rejected.", body: responseReplacing(item, `"minutes":`, `"minutes":1,"minutes":`), want: ErrMalformed},
		"SameLabelTwice":  {reason: "Duplicates are detected in skipped values too.", body: responseReplacing(item, `"labels":{"app":"etl"`, `"labels":{"app":"etl","app":"etl"`), want: ErrMalformed},
		"SameDataTwice":   {reason: "A duplicate data member is rejected.", body: `{"code":200,"data":[{}],"data":[{}]}`, want: ErrMalformed},
		"SameCodeTwice":   {reason: "A duplicate code member is rejected.", body: `{"code":200,"data":[{}],"code":200}`, want: ErrMalformed},
		"InvalidUTF8":     {reason: "Invalid UTF-8 is rejected rather than silently replaced.", body: responseWith(strings.ReplaceAll(item, "etl", "e\xffl")), want: ErrMalformed},
		"LoneSurrogate":   {reason: "An unpaired surrogate is not a character.", body: responseWith(strings.ReplaceAll(item, "etl", `e\ud800l`)), want: ErrMalformed},
		"NUL":             {reason: "NUL is valid JSON but would abort the COPY.", body: responseWith(strings.ReplaceAll(item, "etl", `e\u0000l`)), want: ErrItem},
		"NULInController": {reason: "NUL is rejected in every stored field.", body: responseReplacing(item, `"controller":"`, `"controller":"\u0000`), want: ErrItem},
		"LongName":        {reason: "A name must fit in an index entry.", body: responseWith(strings.ReplaceAll(item, "etl", strings.Repeat("e", 2000))), want: ErrItem},
		"OtherName":       {reason: "The name must equal the key.", body: responseReplacing(item, `"name":"`, `"name":"x`), want: ErrItem},
		"NoName":          {reason: "The name is required; every OpenCost version sends it.", body: responseReplacing(item, `"name":`, `"nome":`), want: ErrItem},
		"OtherWindow":     {reason: "The window must match the query.", body: responseWith(strings.ReplaceAll(item, `"start":"2026-11-29T10:00:00Z","end":"2026-11-29T11`, `"start":"2026-11-29T10:00:00Z","end":"2026-11-29T12`)), want: ErrWindow},
		"OpenWindow":      {reason: "A window without an end is rejected.", body: responseWith(strings.ReplaceAll(item, `"end":"2026-11-29T11:00:00Z"}`, `"end":"null"}`)), want: ErrWindow},
		"NoStart":         {reason: "Without its interval an item cannot be billed.", body: responseReplacing(item, `"start":"2026-11-29T10:10:00Z",`, ``), want: ErrItem},
		"TextForNumber":   {reason: "A quantity must not be a string.", body: responseReplacing(item, `"minutes":5`, `"minutes":"5"`), want: ErrItem},
		"NaN":             {reason: "NaN is not valid JSON.", body: responseReplacing(item, `"minutes":5`, `"minutes":NaN`), want: ErrMalformed},
		"HugeNumber":      {reason: "An out-of-range quantity is rejected.", body: responseReplacing(item, `"minutes":5`, `"minutes":1e300`), want: ErrItem},
		"ItemNotAnObject": {reason: "An item must be an object.", body: responseWith(`"a/b/c":1`), want: ErrItem},
		"NullItem":        {reason: "An item that is null has no window.", body: responseWith(`"a/b/c":null`), want: ErrItem},
		"HugeValue":       {reason: "An oversized value is rejected before it exhausts memory.", body: responseWith(`"a":{"labels":{"x":"` + strings.Repeat("y", 2*maxValueBytes) + `"}}`), want: ErrTooLarge},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := collect(t, write(tc.body), hour10, Options{})
			if diff := cmp.Diff(tc.want, err, cmpopts.EquateErrors()); diff != "" {
				t.Fatalf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
			if err == nil && len(got) != tc.items {
				t.Errorf("%s\n%d items, want %d", tc.reason, len(got), tc.items)
			}
		})
	}
}

// A recorded response truncated at any byte must be rejected.
func TestTruncation(t *testing.T) {
	whole := readFile(t, "hour10-ns-pod-container.json")

	for n := range whole {
		err := decode(&body{from: bytes.NewReader(whole[:n]), limit: DefaultMaxBytes}, hour10, func(Allocation) bool { return true })
		// A truncated code such as 20 is reported as ErrCode.
		if !errors.Is(err, ErrMalformed) && !errors.Is(err, ErrCode) {
			t.Fatalf("cut after %d of %d bytes: got %v, want %v", n, len(whole), err, ErrMalformed)
		}
	}
	if err := decode(&body{from: bytes.NewReader(whole), limit: DefaultMaxBytes}, hour10, func(Allocation) bool { return true }); err != nil {
		t.Fatalf("cannot decode the complete response: %v", err)
	}
}

func TestBounds(t *testing.T) {
	whole := string(readFile(t, "hour10-ns-pod-container.json"))

	t.Run("TooLarge", func(t *testing.T) {
		_, err := collect(t, write(whole), hour10, Options{MaxBytes: 10_000})
		if !errors.Is(err, ErrTooLarge) {
			t.Errorf("got %v, want %v", err, ErrTooLarge)
		}
	})

	t.Run("SlowLoris", func(t *testing.T) {
		_, err := collect(t, drip(whole), hour10, Options{Timeout: 10 * time.Second})
		if !errors.Is(err, context.DeadlineExceeded) || !errors.Is(err, ErrMalformed) {
			t.Errorf("got %v, want ErrMalformed caused by context.DeadlineExceeded", err)
		}
	})

	t.Run("CutConnection", func(t *testing.T) {
		_, err := collect(t, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Length", fmt.Sprint(len(whole)))
			_, _ = w.Write([]byte(whole[:len(whole)/2]))
			hangUp(w, r)
		}, hour10, Options{})
		if !errors.Is(err, ErrMalformed) {
			t.Errorf("got %v, want %v", err, ErrMalformed)
		}
	})

	t.Run("Cancelled", func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		client := newClient(t, drip(whole), Options{})
		cancel()
		if _, err := all(client.Allocations(ctx, hour10)); !errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want %v", err, context.Canceled)
		}
	})

	t.Run("Stopped", func(t *testing.T) {
		client := newClient(t, write(whole), Options{})
		read := 0
		for _, err := range client.Allocations(t.Context(), hour10) {
			if err != nil {
				t.Fatal(err)
			}
			read++
			break // The iterator must not yield again.
		}
		if read == 0 {
			t.Error("got no items, want one")
		}
	})
}

func TestRequest(t *testing.T) {
	var got *http.Request
	_, err := collect(t, func(w http.ResponseWriter, r *http.Request) {
		got = r
		write(`{"code":200,"data":[{}]}`)(w, r)
	}, hour10, Options{})
	if err != nil {
		t.Fatal(err)
	}

	want := "GET /prefix/allocation/compute?aggregate=namespace%2Cpod%2Ccontainer&resolution=1m&step=1h&window=2026-11-29T10%3A00%3A00Z%2C2026-11-29T11%3A00%3A00Z"
	if diff := cmp.Diff(want, got.Method+" "+got.RequestURI); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestNew(t *testing.T) {
	cases := map[string]struct {
		reason string
		base   string
		want   string
	}{
		"Plain":         {reason: "Host and port.", base: "http://opencost:9003"},
		"TrailingSlash": {reason: "Trimmed, or the server would redirect.", base: "http://opencost:9003/"},
		"Prefix":        {reason: "A proxy may serve it under a path.", base: "https://proxy/model/"},
		"User":          {reason: "Basic authentication of a proxy.", base: "http://me:secret@proxy"},
		"NoScheme":      {reason: "The scheme is required.", base: "opencost:9003", want: `cannot use the OpenCost URL: scheme "opencost" is neither http nor https`},
		"OtherScheme":   {reason: "Only HTTP and HTTPS are supported.", base: "ftp://opencost", want: `cannot use the OpenCost URL: scheme "ftp" is neither http nor https`},
		"NoHost":        {reason: "The host is required.", base: "http://", want: `cannot use the OpenCost URL: it has no host`},
		"Empty":         {reason: "An empty URL is rejected.", base: "", want: `cannot use the OpenCost URL: scheme "" is neither http nor https`},
		"Query":         {reason: "The client sets the query itself.", base: "http://me:secret@opencost?x=1", want: `cannot use the OpenCost URL at "opencost": it has a query or a fragment`},
		"Unparsable":    {reason: "A parser's error would repeat the password.", base: "http://me:secret%zz@opencost", want: `cannot use the OpenCost URL: it does not parse`},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			_, err := New(tc.base, Options{})
			got := ""
			if err != nil {
				got = err.Error()
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nNew(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// The URL's credentials must not appear in an error from any stage of a request.
func TestNoSecretInErrors(t *testing.T) {
	for name, handler := range map[string]http.HandlerFunc{
		"Refused":   func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) },
		"HungUp":    hangUp,
		"Redirect":  func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/elsewhere", http.StatusFound) },
		"Malformed": write("{"),
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(handler)
			t.Cleanup(server.Close)

			client, err := New(strings.Replace(server.URL, "http://", "http://someone:hunter2@", 1), Options{})
			if err != nil {
				t.Fatal(err)
			}
			_, err = all(client.Allocations(t.Context(), hour10))
			if err == nil || strings.Contains(err.Error(), "hunter2") || strings.Contains(err.Error(), "someone") {
				t.Errorf("got %v, want an error without credentials", err)
			}
		})
	}
}
