package groundtruth

import (
	"cmp"
	"encoding/json"
	"math/big"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
)

// openCost is a fake of OpenCost's allocation API. It reports the usage of the
// scenario's simulated pods and injects the scenario's monitoring faults.
type openCost struct {
	scenario *scenario
	hour     atomic.Int64 // The current hour.
}

func (o *openCost) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	start, _, _ := strings.Cut(r.URL.Query().Get("window"), ",")
	from, err := time.Parse(time.RFC3339, start)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	now := int(o.hour.Load())
	f := o.scenario.fault(now, hourOf(from))
	if f == serverError {
		http.Error(w, "error querying Prometheus", http.StatusInternalServerError)
		return
	}
	items := map[string]any{}
	for _, s := range o.scenario.subscriptions {
		for _, p := range s.pods {
			p.start, p.end = latest(p.start, from), earliest(p.end, from.Add(time.Hour), at(now, collectMinute))
			if f == noItems || !p.start.Before(p.end) {
				continue
			}
			if f == zeroUsage { // cAdvisor is not scraped; pods and volumes are still known.
				p.milliCores, p.ramMiB, p.networkMiBPerMinute = 0, 0, 0
			}
			name := s.namespace + "/" + p.name + "/main"
			items[name] = o.item(name, s.namespace, p, from)
		}
	}
	if err := json.NewEncoder(w).Encode(map[string]any{"code": 200, "data": []any{items}}); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

// item describes a pod whose lifetime is already clipped to the window.
func (o *openCost) item(name, namespace string, p pod, window time.Time) map[string]any {
	minutes := int64(p.end.Sub(p.start) / time.Minute)
	cpu := fiveDecimals(p.milliCores, 1000)
	if o.scenario.dataSource == "prometheus" { // rate() averages over the whole window.
		cpu = fiveDecimals(p.milliCores*minutes, 1000*60)
	}
	traffic := p.networkMiBPerMinute * minutes << 20
	return map[string]any{
		"name": name, "start": p.start, "end": p.end, "minutes": minutes,
		"window": map[string]any{"start": window, "end": window.Add(time.Hour)},
		"properties": map[string]any{
			"namespace": namespace, "pod": p.name, "container": "main", "controllerKind": p.ownerKind, "controller": p.owner,
		},
		"cpuCoreUsageAverage":  cpu,
		"ramByteUsageAverage":  p.ramMiB << 20,
		"gpuCount":             min(p.milliGPUs, 1),
		"gpuAllocation":        map[string]any{"gpuUsageAverage": fiveDecimals(p.milliGPUs, 1000)},
		"pvByteHours":          fiveDecimals(p.volumeGiB*minutes<<30, 60),
		"networkTransferBytes": traffic / 4,
		"networkReceiveBytes":  traffic / 4 * 3,
	}
}

// fault returns what is wrong with a response about hour that is sent during now.
func (s *scenario) fault(now, hour int) fault { return cmp.Or(s.queryFaults[now], s.dataFaults[hour]) }

func fiveDecimals(numerator, denominator int64) json.Number {
	return json.Number(big.NewRat(numerator, denominator).FloatString(5))
}
