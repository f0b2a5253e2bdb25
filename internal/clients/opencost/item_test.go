package opencost

import (
	"bytes"
	"errors"
	"hash/maphash"
	"strings"
	"testing"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/testkit/fuzztest"
)

// A reference is an item decoded by json.Unmarshal.
type reference struct {
	Name       *string `json:"name"`
	Properties struct {
		Namespace      string `json:"namespace"`
		Pod            string `json:"pod"`
		Container      string `json:"container"`
		Controller     string `json:"controller"`
		ControllerKind string `json:"controllerKind"`
	} `json:"properties"`
	Window struct {
		Start string `json:"start"`
		End   string `json:"end"`
	} `json:"window"`
	Start string `json:"start"`
	End   string `json:"end"`

	Minutes     jsontext.Value `json:"minutes"`
	CPUCores    jsontext.Value `json:"cpuCoreUsageAverage"`
	RAMBytes    jsontext.Value `json:"ramByteUsageAverage"`
	GPUs        jsontext.Value `json:"gpuCount"`
	GPUUsage    jsontext.Value `json:"gpuUsageAverage"`
	PVByteHours jsontext.Value `json:"pvByteHours"`
	SentBytes   jsontext.Value `json:"networkTransferBytes"`
	RecvBytes   jsontext.Value `json:"networkReceiveBytes"`
	CPURequest  jsontext.Value `json:"cpuCoreRequestAverage"`
	RAMRequest  jsontext.Value `json:"ramByteRequestAverage"`

	GPUAllocation struct {
		Usage jsontext.Value `json:"gpuUsageAverage"`
	} `json:"gpuAllocation"`

	Members map[string]jsontext.Value `json:"-"`
}

func (r reference) item() (item, error) {
	var failed error
	parse := func(v jsontext.Value) quantity {
		if v == nil || v.Kind() == 'n' {
			return quantity{}
		}
		d, err := decimal.Parse(string(v))
		if err != nil {
			failed = err
		}
		return quantity{d, err == nil}
	}

	i := item{
		hasName:   r.Name != nil,
		namespace: []byte(r.Properties.Namespace), pod: []byte(r.Properties.Pod), container: []byte(r.Properties.Container),
		controller: []byte(r.Properties.Controller), controllerKind: []byte(r.Properties.ControllerKind),
		windowStart: []byte(r.Window.Start), windowEnd: []byte(r.Window.End), start: []byte(r.Start), end: []byte(r.End),
		minutes: parse(r.Minutes), cpuCores: parse(r.CPUCores), ramBytes: parse(r.RAMBytes), gpus: parse(r.GPUs),
		gpuUsage: parse(r.GPUUsage), gpuNested: parse(r.GPUAllocation.Usage), pvByteHours: parse(r.PVByteHours),
		sentBytes: parse(r.SentBytes), recvBytes: parse(r.RecvBytes), cpuRequest: parse(r.CPURequest), ramRequest: parse(r.RAMRequest),
	}
	if r.Name != nil {
		i.name = []byte(*r.Name)
	}
	err := failed // An invalid cost does not fail the item.
	failed = nil
	for name, sum := range map[string]*quantity{
		"cpu": &i.cpuCost, "gpu": &i.gpuCost, "ram": &i.ramCost, "pv": &i.pvCost, "network": &i.networkCost, "loadBalancer": &i.balancerCost,
	} {
		cost, adjustment := parse(r.Members[name+"Cost"]), parse(r.Members[name+"CostAdjustment"])
		sum.Decimal, sum.known = cost.Add(adjustment.Decimal), cost.known || adjustment.known
	}
	i.totalCost = parse(r.Members["totalCost"])
	i.invalidCost = failed != nil
	return i, err
}

// FuzzItem checks that item.read and json.Unmarshal accept the same well-formed values
// and produce the same result.
func FuzzItem(f *testing.F) {
	for _, file := range []string{"hour10-ns-pod-container.json", "utcoffset-poduid-hour10.json", "hour10-idle.json", "hour07-nan-usage.json"} {
		var response struct{ Data []map[string]jsontext.Value }
		if err := json.Unmarshal(readFile(f, file), &response, json.MatchCaseInsensitiveNames(true)); err != nil {
			f.Fatal(err)
		}
		for _, item := range response.Data[0] {
			fuzztest.Add(f, []byte(item))
		}
	}
	for _, text := range []string{
		`null`, `{}`, ` { } `, `[]`, `"a"`, `1`, `true`,
		`{"name":"a\"b\\","n\u0061me":1}`, `{"na\u006de":"x","start":"\n","end":null}`, `{"name":"a","nam\u0065":"b"}`,
		`{"name":null,"properties":null,"window":null,"gpuAllocation":null,"minutes":null}`,
		`{"properties":{"pod":1}}`, `{"window":[]}`, `{"minutes":"1"}`, `{"minutes":{}}`, `{"minutes":-0.5e-3,"gpuCount":1e400}`,
		`{"x":[{"a":1,"b":[true,false,null,"]}"]},{"a":[]}],"y":{"a":{"a":{}}}}`, `{"x":{"a":1,"b":2,"a":3}}`, `{"x":[{"a":1,"a":1}]}`,
		"{\t\"name\" :\r\n\"a\" , \"minutes\" : 1 }", `{"gpuAllocation":{"gpuUsageAverage":0.5,"gpuUsageAverage":1}}`, `{"":1,"":2}`,
		`{"cpuCost":1e-5,"cpuCostAdjustment":-2,"ramCost":{"a":1},"totalCost":null}`,
	} {
		fuzztest.Add(f, []byte(text))
	}

	f.Fuzz(func(t *testing.T, text []byte) {
		d := jsontext.NewDecoder(bytes.NewReader(text), jsontext.AllowDuplicateNames(true))
		value, err := d.ReadValue()
		if err != nil {
			return
		}

		var ref reference
		wantErr := json.Unmarshal(value, &ref)
		wantErr = errors.Join(wantErr, json.Unmarshal(value, &ref.Members))
		want, rangeErr := ref.item()
		wantErr = errors.Join(wantErr, rangeErr)

		var got item
		r := reader{seed: maphash.MakeSeed()}
		r.reset(value)
		gotErr := got.read(&r)
		if r.duplicate && gotErr == nil {
			gotErr = errors.New("duplicate name")
		}

		if (gotErr == nil) != (wantErr == nil) {
			t.Fatalf("%q: got %v, want %v", text, gotErr, wantErr)
		}
		if gotErr != nil {
			return
		}
		if len(r.rest) > 0 && strings.Trim(string(r.rest), " \t\r\n") != "" {
			t.Fatalf("%q: %q was not read", text, r.rest)
		}
		if diff := cmp.Diff(want, got, cmp.AllowUnexported(item{}, quantity{}), cmp.Comparer(bytes.Equal)); diff != "" {
			t.Fatalf("%q: -want, +got:\n%s", text, diff)
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	whole := readFile(b, "hour10-ns-pod-container.json")
	var response struct {
		Data []map[string]jsontext.Value `json:"data"`
	}
	if err := json.Unmarshal(whole, &response); err != nil {
		b.Fatal(err)
	}
	items := len(response.Data[0])

	b.SetBytes(int64(len(whole)))
	b.ReportAllocs()
	for b.Loop() {
		if err := decode(&body{from: bytes.NewReader(whole), limit: DefaultMaxBytes}, hour10, func(Allocation) bool { return true }); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(items), "ns/item")
}
