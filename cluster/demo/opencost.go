package demo

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

// allocations queries OpenCost for one hour and sorts the result by name.
func (d *demo) allocations(ctx context.Context, hour time.Time) ([]allocation, error) {
	query := url.Values{
		"window":    {hour.Format(time.RFC3339) + "," + hour.Add(time.Hour).Format(time.RFC3339)},
		"aggregate": {"namespace,pod,container"},
		"step":      {"1h"},
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, d.Testbed.OpenCost+"/allocation?"+query.Encode(), nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, fmt.Errorf("cannot query OpenCost: %w", err)
	}
	defer func() { _ = response.Body.Close() }()
	var body struct {
		Data []map[string]allocation `json:"data"`
	}
	if err := json.NewDecoder(response.Body).Decode(&body); err != nil || len(body.Data) != 1 {
		return nil, fmt.Errorf("cannot decode the OpenCost response for %s: %w", hour.Format(time.RFC3339), cmp.Or(err, fmt.Errorf("want one set, got %d", len(body.Data))))
	}
	all := make([]allocation, 0, len(body.Data[0]))
	for _, a := range body.Data[0] {
		all = append(all, a)
	}
	slices.SortFunc(all, func(a, b allocation) int { return cmp.Compare(a.Name, b.Name) })
	return all, nil
}

// selects reports whether a usage source matches the allocation. Only namespaces
// and controllers are supported.
func (s subscription) selects(a allocation) bool {
	return slices.ContainsFunc(s.Spec.UsageSources, func(source usageSource) bool {
		return (source.Namespace == "" || source.Namespace == a.Properties.Namespace) &&
			(source.Name == "" || source.Name == a.Properties.Controller) &&
			(source.ResourceType == "" || strings.EqualFold(source.ResourceType, a.Properties.ControllerKind))
	})
}
