package replay

import (
	"encoding/json"
	"testing"
	"time"
)

func TestIdleCost(t *testing.T) {
	server := newServer(t, Options{Now: func() time.Time { return recordedAt }})
	_, body := get(t, server.URL+"/allocation?aggregate=namespace&step=1h&includeIdle=true&window=2026-11-29T07:00:00Z,2026-11-29T09:00:00Z")
	var got struct {
		Data []map[string]struct {
			Start   time.Time   `json:"start"`
			CPUCost json.Number `json:"cpuCost"`
		} `json:"data"`
	}
	if err := json.Unmarshal([]byte(body), &got); err != nil || len(got.Data) != 2 {
		t.Fatalf("%v in %s", err, body)
	}
	past, future := got.Data[0], got.Data[1]
	if idle := past["__idle__"]; idle.CPUCost != "0.48252" || !idle.Start.Equal(recordedAt) || len(past) < 2 || len(future) > 0 {
		t.Errorf("got %s", body)
	}
}
