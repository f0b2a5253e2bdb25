package prometheus_test

import (
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

func matrix(result, rest string) string {
	return `{"status":"success","data":{"resultType":"matrix","result":[` + result + `]}` + rest + `}`
}

// fetch returns the series of a range query as text.
func fetch(t *testing.T, env map[string]string) (string, error) {
	t.Helper()
	c, err := prometheus.New(prometheus.FromEnvironment(func(name string) string { return env[name] }))
	if err != nil {
		return "", err
	}
	var got string
	err = c.Each(t.Context(), prometheus.Query{Expr: "x", Step: time.Minute}, func(s *series.Series) error {
		got += fmt.Sprint(s.Labels, s.Samples, s.Invalid)
		return nil
	})
	return got, err
}

func TestResponses(t *testing.T) {
	const one = `{"metric":{"b":"2","a":"1","c":""},"values":[[1,"0.1"],[2.05,"1e+21"]]}`
	const oneText = `{a="1", b="2"} [{1000 0.1} {2050 1000000000000000000000}] []`
	values := func(list string) string { return matrix(`{"metric":{},"values":[`+list+`]}`, "") }
	failed := func(kind, text string) string {
		return fmt.Sprintf(`{"status":"error","errorType":%q,"error":%q}`, kind, text)
	}
	cases := map[string]struct {
		status  int
		body    string
		want    string // The series, or part of the error.
		wantErr error
	}{
		"Exact":      {200, matrix(one, ""), oneText, nil},
		"Indented":   {200, strings.NewReplacer(",", ",\n ", "[", "[ ").Replace(matrix(one, "")), oneText, nil},
		"Empty":      {200, matrix("", ""), "", nil},
		"Advice":     {200, matrix(one, `,"warnings":["PromQL info: no counter"],"infos":["x"]`), oneText, nil},
		"Residue":    {200, values(`[1,"1.2345678901234567e-20"],[2,"5e-324"],[3,"-0"]`), "{} [{1000 0.000000000000000000012345678901} {2000 0} {3000 0}] []", nil},
		"Invalid":    {200, values(`[1,"NaN"],[2,"+Inf"],[3,"-1"],[4,"1e+31"],[5,"-1e-40"]`), "{} [] [{1000 NaN} {2000 +Inf} {3000 -1} {4000 1e+31} {5000 -1e-40}]", nil},
		"Warning":    {200, matrix(one, `,"warnings":["store down"]`), "store down", prometheus.ErrPartial},
		"IsPartial":  {200, matrix(one, `,"isPartial":true`), "isPartial", prometheus.ErrPartial},
		"Syntax":     {400, `{"status":"error","errorType":"bad_data","error":"1:3: parse error"}`, "1:3: parse error", prometheus.ErrQuery},
		"Samples":    {422, `{"status":"error","errorType":"execution","error":"would load too many samples"}`, "--query.max-samples", prometheus.ErrQuery},
		"Histogram":  {200, matrix(`{"metric":{},"histograms":[]}`, ""), "histogram_sum", prometheus.ErrQuery},
		"ClassicSum": {200, matrix(`{"metric":{},"histogram":[]}`, ""), "for a Counter, select the series that ends in _sum", prometheus.ErrQuery},
		"Sorted":     {200, matrix(one, `,"warnings":["PromQL warning: sort is ineffective for range queries since results are always ordered by labels (1:1)"]`), oneText, nil},
		"Twice":      {200, values(`[1,"5"],[1,"5"],[2,"7"],[2,"6"],[2,"8"]`), "{} [{1000 5} {2000 6}] []", nil},
		"ReasonLast": {422, failed("422", strings.Repeat("pod|", 5000)+": cannot open a part"), "cannot open a part", prometheus.ErrUnavailable},
		"LongQuery":  {422, failed("422", "too long query; mustn't exceed -search.maxQueryLen=16384 bytes"), "raise that limit", prometheus.ErrQuery},
		"MimirLimit": {422, failed("execution", "the query exceeded the maximum number of series (err-mimir-max-series-per-query)"), "raise that limit", prometheus.ErrQuery},
		"StoreDown":  {422, failed("execution", "proxy Series(): rpc error: code = Aborted desc = connection refused"), "connection refused", prometheus.ErrUnavailable},
		"Timeout":    {503, `{"status":"error","errorType":"timeout","error":"timed out"}`, "timed out", prometheus.ErrUnavailable},
		"Truncated":  {200, matrix(one, "")[:90], "no query result", prometheus.ErrUnavailable},
		"Trailing":   {200, matrix("", "") + "{}", "data follows", prometheus.ErrUnavailable},
		"NoResult":   {200, `{"status":"success"}`, "lacks", prometheus.ErrUnavailable},
		"NoBody":     {200, "", "no query result", prometheus.ErrUnavailable},
		"HTML":       {200, "<html>Sign in", "Sign in", prometheus.ErrUnavailable},
		"WrongPath":  {404, "not found", "before /api/v1", prometheus.ErrUnavailable},
		"Unordered":  {200, values(`[2,"1"],[1,"1"]`), "ascending", prometheus.ErrUnavailable},
		"Unquoted":   {200, values(`[1,1]`), "a sample is not", prometheus.ErrUnavailable},
		"NotANumber": {200, values(`[1,"x"]`), "not a number", prometheus.ErrUnavailable},
		"HugeValue":  {200, values(`[1,"` + strings.Repeat("1", 20<<20) + `"]`), "longer than", prometheus.ErrUnavailable},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.WriteHeader(tc.status)
				fmt.Fprint(w, tc.body)
			}))
			defer server.Close()
			got, err := fetch(t, map[string]string{"PROMETHEUS_URL": server.URL})
			if !errors.Is(err, tc.wantErr) || err != nil && !strings.Contains(err.Error(), tc.want) {
				t.Fatalf("got error %v, want %v with %q", err, tc.wantErr, tc.want)
			}
			if diff := cmp.Diff(tc.want, got); err == nil && diff != "" {
				t.Error(diff)
			}
		})
	}
}

// The proxy refuses POST and echoes the credentials that it rejects. No error may contain "hunter2".
func TestCredentials(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, password, _ := r.BasicAuth()
		switch auth, tenant := r.Header.Get("Authorization"), r.Header.Get("X-Scope-Orgid"); {
		case r.Method != http.MethodGet || r.URL.Path != "/prefix/api/v1/query_range" || r.FormValue("query") != "x":
			w.WriteHeader(http.StatusMethodNotAllowed)
		case auth == "Bearer valid" || password == "valid" || tenant == "a|b":
			fmt.Fprint(w, matrix("", ""))
		default:
			http.Error(w, fmt.Sprint("rejected ", auth, password, tenant), http.StatusUnauthorized)
		}
	}))
	defer server.Close()
	file := func(content string) string {
		name := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	base := server.URL + "/prefix/"
	ca := file(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	cases := map[string]struct{ variable, value, want string }{
		"Token":         {"BEARER_TOKEN", "valid\n", ""},
		"TokenFile":     {"BEARER_TOKEN_FILE", file("valid\n"), ""},
		"Password":      {"URL", strings.Replace(base, "//", "//me:valid@", 1), ""},
		"HeaderLines":   {"HEADERS", "X-List: 1,2\r\nX-Scope-OrgID: a|b", ""},
		"HeaderList":    {"HEADERS", "X-Other=1, X-Scope-OrgID=a|b", ""},
		"WrongToken":    {"BEARER_TOKEN", strings.Repeat("hunter2", 200), "check the credentials"},
		"WrongPassword": {"URL", strings.Replace(base, "//", "//me:hunter2@", 1), "rejected Basic xxxxx"},
		"WrongHeader":   {"HEADERS", "X-Scope-OrgID: hunter2", "rejected xxxxx"},
		"NoHeader":      {"HEADERS", "A: b,hunter2", "entry 2 of PROMETHEUS_HEADERS"},
		"OwnHeader":     {"HEADERS", "host: hunter2", "cannot set Host"},
		"TokenAsPath":   {"BEARER_TOKEN_FILE", "hunter2", "PROMETHEUS_BEARER_TOKEN_FILE: no such file"},
		"UnknownCA":     {"CA_FILE", "", "unknown authority"},
		"NoScheme":      {"URL", "hunter2:hunter2@127.0.0.1", "PROMETHEUS_URL must be a URL"},
		"NoURL":         {"URL", "", "PROMETHEUS_URL must be a URL"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			env := map[string]string{"PROMETHEUS_URL": base, "PROMETHEUS_CA_FILE": ca}
			env["PROMETHEUS_"+tc.variable] = tc.value
			_, err := fetch(t, env)
			if got := fmt.Sprint(err); (err == nil) != (tc.want == "") || !strings.Contains(got, tc.want) || strings.Contains(got, "hunter2") {
				t.Errorf("got error %v, want %q and no secret", err, tc.want)
			}
		})
	}
}
