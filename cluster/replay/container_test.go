package replay

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestContainers(t *testing.T) {
	server := newServer(t, Options{Now: func() time.Time { return recordedAt }, Containers: func(time.Time) []Container {
		return []Container{{Namespace: "lab", Pod: "db-0", Name: "main", Cores: 0.5, RequestedCores: 2, RAMGiB: 1, GPUs: 1}}
	}})
	type item struct {
		End   time.Time   `json:"end"`
		Cores json.Number `json:"cpuCoreUsageAverage"`
		Bytes json.Number `json:"ramByteUsageAverage"`
		Cost  json.Number `json:"totalCost"`
	}
	hour := func(aggregate string) map[string]item {
		_, body := get(t, server.URL+"/allocation?step=1h&window=2026-11-29T07:00:00Z,2026-11-29T08:00:00Z&aggregate="+aggregate)
		var got struct {
			Data []map[string]item `json:"data"`
		}
		if err := json.Unmarshal([]byte(body), &got); err != nil || len(got.Data) != 1 {
			t.Fatalf("%v in %s", err, body)
		}
		return got.Data[0]
	}

	set := hour(byContainer)
	// Two requested cores cost 0.06322, a GiB 0.00424 and the GPU 0.95.
	if diff := cmp.Diff(item{recordedAt.Add(time.Hour), "0.5", "1073741824", "1.01746"}, set["lab/db-0/main"]); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	if _, ok := set[templateItem]; !ok {
		t.Error("the recorded items are missing")
	}
	if _, ok := hour(byNamespace)["lab"]; !ok {
		t.Error("the container's namespace is not listed")
	}
}
