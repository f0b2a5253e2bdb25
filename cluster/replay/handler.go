// Package replay is a fake of OpenCost's allocation API, which reports resource
// usage as one set of items (such as containers) per step of a time window. It
// serves recordings, real responses for one hour each, for any past hour. Only
// timestamps are shifted; all other bytes are unchanged.
//
// Hours cycle through the recordings, counted from an anchor, so responses are
// deterministic. Future hours are empty, as in OpenCost. The current hour is
// returned in full, because truncating it would require unrecorded values.
//
// A filter selects items without modifying them. Options.IgnoreFilter emulates
// servers before 2025, including the recorded one.
//
// Unrecorded queries (other aggregations, steps other than one hour, most filter
// syntax) get status 501. The exception is aggregate=namespace, which is derived
// without quantities where there is no recording. Only it supports includeIdle, with
// the idle cost of one recorded hour for every hour. Invalid requests get OpenCost's
// errors, and an impossible date hangs as it does there.
package replay

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Both paths serve the same API.
const (
	allocationPath = "/allocation"
	computePath    = allocationPath + "/compute"
)

// Options configures a Handler.
type Options struct {
	// Now is the replay server's clock.
	Now func() time.Time

	// Anchor is the hour that the first recording maps to.
	Anchor time.Time

	// Items is the number of synthetic allocations added to each hour.
	Items int

	// Containers, if set, returns simulated containers to add to an hour.
	Containers func(hour time.Time) []Container

	// IgnoreFilter ignores the filter parameter, like OpenCost before 2025.
	IgnoreFilter bool

	// Prefix is an optional path prefix, such as /model. Unprefixed paths still work.
	Prefix string
}

// A Handler emulates the OpenCost allocation API.
type Handler struct {
	options    Options
	recordings map[string][]recording
}

// New loads the recordings.
func New(o Options) (*Handler, error) {
	recordings, err := load()
	if err != nil {
		return nil, err
	}
	o.Anchor = o.Anchor.UTC().Truncate(time.Hour)
	o.Prefix = strings.TrimSuffix(o.Prefix, "/")
	return &Handler{options: o, recordings: recordings}, nil
}

// ServeHTTP implements http.Handler.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	path := r.URL.Path
	if h.options.Prefix != "" {
		path = strings.TrimPrefix(path, h.options.Prefix)
	}
	if r.Method != http.MethodGet {
		w.Header().Set("Allow", "GET, OPTIONS")
		http.Error(w, "Method Not Allowed", http.StatusMethodNotAllowed)
		return
	}
	switch path {
	case "/healthz": // Always 200 with an empty body.
	case allocationPath, computePath:
		h.allocation(w, r)
	case allocationPath + "/", computePath + "/":
		target := *r.URL
		target.Path = strings.TrimSuffix(r.URL.Path, "/")
		http.Redirect(w, r, target.String(), http.StatusMovedPermanently)
	default:
		http.NotFound(w, r)
	}
}

func (h *Handler) allocation(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	requested, kind := parseWindow(query.Get("window"))
	switch kind {
	case windowIllegal:
		writeWindowError(w, query.Get("window"))
		return
	case windowImpossible:
		<-r.Context().Done()
		return
	case windowRelative:
		writeError(w, http.StatusNotImplemented, "not recorded: window="+query.Get("window")+"; use a pair of timestamps")
		return
	case windowPair:
	}
	step := parseStep(query.Get("step"), requested)
	if status, message := h.validate(query.Get, requested, step); status != 0 {
		writeError(w, status, message)
		return
	}
	selected := selection{aggregate: aggregation(query.Get("aggregate")), idle: isTrue(query.Get("includeIdle"))}
	if !h.options.IgnoreFilter {
		var err error
		if selected.filter, err = parseFilter(query.Get("filter")); err != nil {
			writeError(w, http.StatusNotImplemented, "not recorded: "+err.Error())
			return
		}
	}
	w.Header().Set("Content-Type", "application/json")
	out := bufio.NewWriterSize(w, 64<<10)
	if err := h.writeResponse(out, selected, requested, step); err == nil {
		_ = out.Flush() // Fails only if the client disconnected.
	}
}

// validate returns OpenCost's error for an invalid request, status 501 for an
// unrecorded one, and status 0 otherwise.
func (h *Handler) validate(get func(string) string, w window, step time.Duration) (status int, message string) {
	const notRecorded = "not recorded: "
	on := func(parameter string) bool { return isTrue(get(parameter)) }
	switch {
	case w.end.Before(w.start):
		return http.StatusInternalServerError, "illegal window: " + w.String()
	case on("includeProportionalAssetResourceCosts") && !on("includeIdle"):
		return http.StatusBadRequest, "bad request - includeIdle must be set true if includeProportionalAssetResourceCosts is true"
	case on("includeIdle") && (aggregation(get("aggregate")) != byNamespace || on("shareIdle")), on("accumulate"), get("accumulateBy") != "":
		return http.StatusNotImplemented, notRecorded + "idle cost and sums"
	case w.end.Equal(w.start):
		return 0, "" // An empty window has no sets for any step.
	case step <= 0:
		bad := window{w.start, w.start.Add(step)}
		return http.StatusInternalServerError, fmt.Sprintf("error computing allocations for %s: illegal duration value for %[1]s", bad)
	case step != time.Hour || !w.start.Equal(w.start.Truncate(time.Hour)):
		return http.StatusNotImplemented, notRecorded + "steps other than whole hours"
	case h.recordings[aggregation(get("aggregate"))] == nil:
		return http.StatusNotImplemented, notRecorded + "aggregate=" + get("aggregate")
	}
	return 0, ""
}

func isTrue(text string) bool {
	yes, err := strconv.ParseBool(text)
	return err == nil && yes
}

// aggregation normalizes the aggregate parameter to a key of recorded.
func aggregation(text string) string {
	return strings.ToLower(cmp.Or(text, "cluster,node,namespace,pod,container"))
}

// A selection is the aggregation and filter of a request.
type selection struct {
	aggregate string
	filter    filter
	idle      bool
}

// writeResponse writes one set per hour. The last is not truncated to the window.
func (h *Handler) writeResponse(out io.Writer, t selection, requested window, step time.Duration) error {
	if _, err := io.WriteString(out, `{"code":200,"status":"success","data":[`); err != nil {
		return err
	}
	separator := ""
	for hour := requested.start; hour.Before(requested.end); hour = hour.Add(step) {
		if _, err := io.WriteString(out, separator); err != nil {
			return err
		}
		if err := h.writeHour(out, t, hour); err != nil {
			return err
		}
		separator = ","
	}
	_, err := io.WriteString(out, "]}")
	return err
}

// writeHour writes one hour's set. Only one hour was recorded by namespace, so
// other requests by namespace are derived from the per-container recording.
func (h *Handler) writeHour(out io.Writer, t selection, hour time.Time) error {
	if t.idle {
		t.idle = false
		return writeWithIdle(out, hour, func(w io.Writer) error { return h.writeHour(w, t, hour) })
	}
	if hour.After(h.options.Now()) {
		_, err := io.WriteString(out, "{}")
		return err
	}

	detailed := t.aggregate
	if t.aggregate == byNamespace {
		detailed = byContainer
	}
	recordings := h.recordings[detailed]
	n := recordingIndex(h.options.Anchor, hour, len(recordings))
	all := func(w io.Writer) error {
		if h.options.Items == 0 {
			return recordings[n].writeTo(w, hour)
		}
		return recordings[n].writeWith(w, hour, h.options.Items)
	}
	if h.options.Containers != nil {
		all = withContainers(all, hour, h.options.Containers(hour))
	}
	unchanged := h.options.Items == 0 && h.options.Containers == nil && len(t.filter) == 0

	switch {
	case t.aggregate == byNamespace && recorded[byContainer][n] == detailOfNamespaces && unchanged:
		return h.recordings[byNamespace][0].writeTo(out, hour)
	case t.aggregate == byNamespace:
		return t.filter.writeNamespaces(out, hour, all)
	case len(t.filter) > 0:
		return t.filter.writeMatching(out, all)
	default:
		return all(out)
	}
}

// recordingIndex returns which of n recordings serves the hour.
func recordingIndex(anchor, hour time.Time, n int) int {
	passed := int(hour.Unix()/3600-anchor.Unix()/3600) % n
	return (passed + n) % n
}

// An errorDocument is OpenCost's error body, with the same field order.
type errorDocument struct {
	Code    int    `json:"code"`
	Status  string `json:"status"`
	Data    *int   `json:"data"` // Always null.
	Message string `json:"message"`
}

// writeError responds with an errorDocument.
func writeError(w http.ResponseWriter, status int, message string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	if err := json.NewEncoder(w).Encode(errorDocument{Code: status, Message: "Error: " + message}); err != nil {
		return // The client disconnected.
	}
}

// writeWindowError mimics OpenCost up to 2026, which writes a line of text
// followed by an error document with a different code.
func writeWindowError(w http.ResponseWriter, text string) {
	http.Error(w, "Invalid 'window' parameter: illegal window: "+text, http.StatusBadRequest)
	_, _ = fmt.Fprint(w, `{"code":500,"status":"","data":null,"message":"Error: illegal window: [nil, nil)"}`)
}
