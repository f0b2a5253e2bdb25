package prometheus

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// replicaLabel replaces the labels by which a Thanos server merges replicas. Package series
// treats counters that differ only in it as copies, so a meter needs no ignoreLabels for them.
const replicaLabel = "__replica__"

// replicaLabels returns the values of Thanos's --query.replica-label. They are empty for other
// servers and behind a proxy that hides the flags. known is false if the server failed to
// answer, in which case the next call asks again.
func (c *Client) replicaLabels(ctx context.Context, token string) (names []string, known bool) {
	const maxFlagBytes = 1 << 20
	if cached := c.replicas.Load(); cached != nil {
		return *cached, true
	}
	response, err := c.sendOnce(ctx, request{method: http.MethodGet, path: "/api/v1/status/flags", token: token})
	if err != nil {
		return nil, false
	}
	defer response.Body.Close() //nolint:errcheck // A close error does not affect the data read.
	body, err := io.ReadAll(io.LimitReader(response.Body, maxFlagBytes))
	if err != nil || response.StatusCode == http.StatusTooManyRequests || response.StatusCode >= http.StatusInternalServerError {
		return nil, false
	}
	var flags struct {
		Data map[string]string `json:"data"`
	}
	_ = json.Unmarshal(body, &flags) // Any other answer is not from Thanos.
	names = strings.FieldsFunc(flags.Data["query.replica-label"], func(r rune) bool { return r == ',' || r == ' ' })
	c.replicas.Store(&names)
	return names, true
}

// foldReplica replaces the named labels with replicaLabel. The result is not sorted.
func foldReplica(labels series.Labels, names []string) series.Labels {
	if len(names) == 0 {
		return labels
	}
	var values []string
	labels = slices.DeleteFunc(labels, func(l series.Label) bool {
		folded := l.Name == replicaLabel || slices.Contains(names, l.Name)
		if folded {
			values = append(values, l.Name+"="+l.Value)
		}
		return folded
	})
	if len(values) == 0 {
		return labels
	}
	slices.Sort(values)
	return append(labels, series.Label{Name: replicaLabel, Value: strings.Join(values, ",")})
}
